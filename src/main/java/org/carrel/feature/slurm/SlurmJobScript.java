package org.carrel.feature.slurm;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.domain.Require;
import org.carrel.domain.app.Container;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.PortRelay;
import org.carrel.launch.engine.Submission;

/// Builds the batch script of a session from the functions in `job.sh`. The script carries the session's files and
/// secret, because Slurm shows a job's script only to its owner and to administrators.
///
/// The processes are `bash -l -> carrel inside -> [private network -> relay] -> [apptainer] -> app`.
final class SlurmJobScript {
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_]\\w*");
    /// Names that start with a dot are reserved for the job's own files.
    private static final Pattern FILE = Pattern.compile("\\w[\\w.-]*");
    /// Only root of the first user namespace can enable the loopback interface. The second one restores the user's uid.
    private static final String PRIVATE_NETWORK = "unshare --map-root-user --net /bin/sh -c "
            + quote(PortRelay.LOOPBACK_UP) + " carrel-network unshare --map-user=\"$UID\" --map-group=\"$(id -g)\"";

    private SlurmJobScript() {}

    static String of(Submission submission, String carrel) throws IOException {
        LaunchSpec spec = submission.spec();
        List<String> lines = new ArrayList<>(List.of(functions(), "create_directory " + quote(submission.directory())));
        spec.program().files().keySet().forEach(name -> Require.matching(FILE, name, "a file name"));
        Map<String, String> files = new TreeMap<>(spec.program().files());
        files.put(".credentials", submission.credentials());
        files.put(".start", startScript(submission));
        files.forEach((name, content) -> lines.add("write_file " + name + " " + quote(content)));
        for (String module : SlurmOptions.modules(submission.request().app()))
            lines.add("load_module " + quote(module));
        if (spec.options().container().isPresent())
            lines.add("require " + SlurmJobSetupFailure.APPTAINER.status + " command -v apptainer");
        if (spec.options().port().isPresent())
            lines.add("require " + SlurmJobSetupFailure.NETWORK.status + " " + PRIVATE_NETWORK + " true");
        String fallbackLog =
                submission.request().purpose().asJob().isPresent() ? " carrel-job-" + spec.id() + ".log" : "";
        lines.add("run_session " + quote(carrel) + fallbackLog + "\n");
        return String.join("\n", lines);
    }

    /// The app's variables are set in a second script, so that they do not affect `carrel inside`.
    private static String startScript(Submission submission) {
        LaunchSpec spec = submission.spec();
        String directory = submission.directory();
        List<String> lines = new ArrayList<>(List.of(": >" + quote(directory + "/.started")));
        Map<String, String> variables = new TreeMap<>(spec.program().environment());
        variables.remove("HOME");
        variables.put("TMPDIR", directory + "/tmp");
        variables.put("CARREL_SESSION", spec.id().value());
        // Without the prefix, the image's own variables would take precedence.
        String prefix = spec.options().container().isPresent() ? "APPTAINERENV_" : "";
        variables.forEach((name, value) -> {
            Require.matching(VARIABLE, name, "a variable name");
            lines.add("export " + prefix + name + "=" + quote(value));
        });
        String workingDirectory = spec.program().directory().isEmpty()
                ? "\"$HOME\""
                : quote(spec.program().directory());
        List<String> command = new ArrayList<>(List.of("exec --"));
        if (spec.options().port().isPresent())
            command.add(PRIVATE_NETWORK + " perl "
                    + quote(PortRelay.script(
                            directory + "/run/s", spec.options().port().getAsInt())));
        if (spec.options().container().isPresent()) {
            // The container has a private /tmp, which needs a mount point if the session's directory is below /tmp.
            lines.add("mkdir -p " + quote(directory + "/.root/tmp") + " " + quote(directory + "/.root" + directory));
            command.add(apptainer(submission, spec.options().container().get(), workingDirectory));
        } else lines.add("cd -- " + workingDirectory + " || exit");
        command.add(quote(spec.program().argv()));
        lines.add(String.join(" ", command) + "\n");
        return String.join("\n", lines);
    }

    private static String apptainer(Submission submission, Container container, String workingDirectory) {
        LaunchSpec spec = submission.spec();
        // Without --no-eval, Apptainer passes variables and arguments through a shell.
        List<String> argv = new ArrayList<>(List.of(
                "apptainer",
                spec.program().argv().isEmpty() ? "run" : "exec",
                "--no-eval",
                "--no-mount=tmp",
                "--bind=" + submission.directory() + "/.root/tmp:/tmp",
                "--bind=" + submission.directory()));
        if (submission.request().app().demand().gpus() > 0) argv.add("--nv");
        for (Container.Volume template : container.volumes()) {
            Container.Volume volume = template.of(spec.user());
            String bind = volume.source() + ":" + volume.target() + (volume.readOnly() ? ":ro" : "");
            require(!bind.contains(","), "Apptainer cannot mount a path that contains a comma: " + bind);
            argv.add("--bind=" + bind);
        }
        String image = container.image();
        return quote(argv) + " --pwd " + workingDirectory + " "
                + quote(image.startsWith("/") || image.contains("://") ? image : "docker://" + image);
    }

    private static String quote(List<String> argv) {
        return argv.stream().map(SlurmJobScript::quote).collect(Collectors.joining(" "));
    }

    /// Quotes a string for bash, on one line. sbatch rejects a script that contains a DOS line break.
    private static String quote(String text) {
        return "$'"
                + text.replace("\\", "\\\\")
                        .replace("'", "\\'")
                        .replace("\r", "\\r")
                        .replace("\n", "\\n") + "'";
    }

    private static String functions() throws IOException {
        try (InputStream script = SlurmJobScript.class.getResourceAsStream("/feature/slurm/job.sh")) {
            if (script == null) throw new IOException("job.sh is missing from this Carrel installation");
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
