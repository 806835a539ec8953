package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.base.child.ChildProgram;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.InstalledR;
import org.carrel.session.kind.BundledFiles;

/// Tries the installed software as an unprivileged user, because root can read files that sessions cannot.
record SoftwareCheck(InstallHost host) {
    private static final int NOBODY = 65534;
    private static final String NEWER_R = "\nThe installed packages were built for an older R. To build them again,"
            + " run this in R as root:\n  update.packages(checkBuilt = TRUE, ask = FALSE, instlib = .Library.site[1])";

    /// Compiles a small package, loads MASS and renders R Markdown.
    void checkR() throws IOException, InterruptedException {
        Path r = new InstalledR(host).find().orElseThrow(() -> new IOException("sessions cannot find R"));
        run(List.of(r.toString(), "--slave", "--no-save", "-f"), "course.R");
    }

    /// @param python the Python that runs Jupyter
    void checkKernels(Path python) throws IOException, InterruptedException {
        run(List.of(python.toString(), "-I"), "kernels.py");
    }

    private void run(List<String> interpreter, String script) throws IOException, InterruptedException {
        // Hardened hosts mount /tmp and /var/tmp with noexec, and R could not load the compiled package there.
        Path home = Files.createTempDirectory(host.root().resolve("var/lib"), "carrel-setup-");
        try {
            Path file = Files.writeString(
                    home.resolve(script),
                    BundledFiles.read("/feature/setup/checks/", List.of(script)).getOrDefault(script, ""));
            List<String> command = new ArrayList<>();
            if (host.packages().tools().isRoot()) {
                for (Path path : List.of(file, home)) Files.setAttribute(path, "unix:uid", NOBODY);
                command.addAll(List.of("/usr/bin/setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
            }
            command.addAll(List.of("/usr/bin/env", "-i", "--chdir=" + home, "HOME=" + home, "TMPDIR=" + home));
            command.addAll(List.of("LANG=C.UTF-8", "PATH=" + ChildProgram.SYSTEM_PATH));
            command.addAll(interpreter);
            command.add(script);
            host.output().accept(host.run(command, Map.of()));
        } catch (IOException failed) {
            String message = String.valueOf(failed.getMessage());
            throw message.contains("undefined symbol") ? new IOException(message + NEWER_R, failed) : failed;
        } finally {
            // The directory belongs to another user, and rm is safe against links that appear while it runs.
            host.run(List.of("/bin/rm", "-rf", home.toString()), Map.of());
        }
    }
}
