package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.carrel.domain.Digest;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.BackgroundWorkloads.RunningWorkload;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.PrivateEnvironment;

/// Runs the steps of one build through `job.sh`. Each step gets its own temporary system user, and leaves behind only
/// an archive of its result.
/// @param tools the tool versions that the build uses
record BuildStepRunner(
        BackgroundWorkloads errands,
        LocalLauncher launcher,
        ToolDirectory directory,
        Map<Tool, DottedVersion> tools,
        BuildContext context,
        PublishingRules rules,
        InstantSource time) {
    /// A step's disk limit as a multiple of `publishing.size`. Downloaded, unpacked, compiled and installed files
    /// all exist at the same time.
    private static final int DISK_FACTOR = 4;
    private static final int CPU_SHARE = 500;

    ReleaseFiles files() {
        return context.files();
    }

    BundleFiles filesOf(Digest archive) throws IOException {
        return new BundleFiles(files().tree(archive));
    }

    BuildLog log() {
        return context.log();
    }

    /// @return the archive of the step's result
    /// @throws PublishRefusal if the step exceeds a limit
    Digest run(BuildStep step) throws StepFailure, IOException, PublishRefusal, InterruptedException {
        Path outputFile = files().createOutputFile();
        try {
            Map<String, String> variables = variables(step, outputFile);
            BuildStepMonitor watch = new BuildStepMonitor(
                    step.description(), ". Packages that are already installed are kept", context, rules, time);
            try (RunningWorkload workload =
                    errands.start((id, endpoint) -> spec(id, endpoint, step, variables, Map.of()))) {
                watch.follow(workload, () -> {});
            } catch (LaunchException failed) {
                throw new PublishRefusal(503, step.description() + " could not be started: " + failed.getMessage());
            }
            // Store the result only now, when none of the step's processes can modify it.
            return files().storeOutput(outputFile);
        } finally {
            files().discardOutput(outputFile);
        }
    }

    /// Runs a step for which the build has no alternative, so that its failure ends the build.
    Digest runRequired(BuildStep step) throws IOException, PublishRefusal, InterruptedException {
        try {
            return run(step);
        } catch (StepFailure failed) {
            throw failed.refusal();
        }
    }

    /// Starts a step that continues while Carrel restarts.
    Handle startResumable(SessionId id, BuildStep step, Path outputFile)
            throws IOException, PublishRefusal, InterruptedException {
        try {
            return errands.startResumable(spec(
                    id,
                    launcher.socket(id),
                    step,
                    variables(step, outputFile),
                    Map.of(BackgroundWorkloads.RESUMABLE_FILE, "")));
        } catch (LaunchException failed) {
            throw new PublishRefusal(503, step.description() + " could not be started: " + failed.getMessage());
        }
    }

    private Map<String, String> variables(BuildStep step, Path outputFile) throws IOException {
        StringJoiner trees = new StringJoiner(":");
        for (Digest archive : step.packages()) trees.add(files().tree(archive).toString());
        Map<String, String> variables = new HashMap<>(BackgroundWorkloads.proxies(System.getenv()));
        variables.putAll(step.environment());
        variables.put("CARREL_TREES", trees.toString());
        variables.put("CARREL_OUTLET", outputFile.toString());
        variables.put("CARREL_SCRIPTS", directory.scripts().toString());
        variables.put("CARREL_FILE_MOST", Long.toString(rules.sizeBytes() >> 10));
        variables.put("CARREL_DISK_MOST", Long.toString(DISK_FACTOR * rules.sizeBytes() >> 10));
        if (step.bundle().isPresent()) {
            variables.put("CARREL_FILES", files().tree(step.bundle().get()).toString());
            variables.put("CARREL_ONLY", step.only());
        }
        return variables;
    }

    private LaunchSpec spec(
            SessionId id,
            Endpoint endpoint,
            BuildStep step,
            Map<String, String> variables,
            Map<String, String> startupFiles) {
        Path stepDirectory = launcher.directory(id);
        Map<String, String> environment =
                new HashMap<>(directory.environment(tools, stepDirectory.resolve("tmp/library")));
        environment.putAll(variables);
        List<String> arguments = new ArrayList<>(List.of(
                "sh",
                directory.scripts().resolve("job.sh").toString(),
                step.program(),
                directory.scripts().resolve(step.script()).toString()));
        arguments.addAll(step.arguments());
        ResourceLimits limits = new ResourceLimits(
                CPU_SHARE, 0, context.turn().chooseLimit(rules.builds().memoryBytes()));
        LaunchSpec spec =
                new LaunchSpec(id, new Visitor(id.value()), arguments, environment, "", endpoint, startupFiles, limits);
        return PrivateEnvironment.wrap(
                spec, step.hasSecrets() ? Published.withDefaults(context.secrets()) : Map.of(), stepDirectory);
    }
}
