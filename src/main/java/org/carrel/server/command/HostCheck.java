package org.carrel.server.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.MachineMemory;
import org.carrel.base.child.ChildProgram;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.server.host.NativeLibraries;
import org.carrel.session.kind.RStudioDriver;

/// Finds the properties of a machine that limit Carrel, for `carrel check`. All findings are warnings, because
/// an installation may work in spite of them.
/// @param root the root of the file system
record HostCheck(Path root) {
    private static final String RSTUDIO = "rstudio-server";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    List<String> warnings(Settings settings, List<App> apps) {
        List<Optional<String>> found = new ArrayList<>();
        found.add(NativeLibraries.problem());
        found.add(labelProblem("carrel"));
        if (settings.node().roles().contains(Role.AGENT)
                && settings.node().engine().isEmpty()) {
            found.add(noexecProblem(settings.stateDirectory()));
            found.add(settings.storage().sharedHomes().flatMap(this::noexecProblem));
            if (settings.node().capacity().overcommits()) found.add(swapProblem());
            List<App> rstudio = apps.stream()
                    .filter(app -> app.kind().equals(RStudioDriver.ID) && !app.runsInContainer() && !app.runsOnEngine())
                    .toList();
            if (!rstudio.isEmpty()) found.add(offlineProblem());
            if (rstudio.stream().anyMatch(app -> app.attachment().isPresent())) found.add(labelProblem(RSTUDIO));
            else if (!rstudio.isEmpty()) found.add(unmaskedProblem());
        }
        return found.stream().flatMap(Optional::stream).toList();
    }

    /// Tests the label of the first program of a service (ADR 142).
    Optional<String> labelProblem(String service) {
        if (!lines(root.resolve("sys/fs/selinux/enforce")).contains("1")) return Optional.empty();
        return unit(service).stream()
                .flatMap(file -> lines(file).stream())
                .filter(line -> line.startsWith("ExecStart=/"))
                .map(line -> line.split("[= ]", 3)[1])
                .filter(program -> label(program).contains(":lib_t:"))
                .findFirst()
                .map(program -> "SELinux will probably stop the service " + service + ", because " + program
                        + " has the label lib_t; run: semanage fcontext -a -t bin_t " + program + " && restorecon "
                        + program);
    }

    private String label(String file) {
        try {
            return ChildProgram.of(List.of(root.resolve("usr/bin/stat").toString(), "-L", "-c", "%C", file))
                    .runAsIo(TIMEOUT)
                    .output();
        } catch (IOException _) {
            return "";
        }
    }

    /// Of the mounts that contain the directory, the last one is visible. Source: proc_mounts(5).
    Optional<String> noexecProblem(Path directory) {
        Path real = realPath(directory);
        return lines(root.resolve("proc/self/mounts")).stream()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(fields -> fields.size() > 3 && real.startsWith(fields.get(1)))
                .reduce((_, later) -> later)
                .filter(fields -> List.of(fields.get(3).split(",", -1)).contains("noexec"))
                .map(fields -> directory + " is on a file system with noexec, so RStudio or compiled packages will"
                        + " fail in sessions; remove that option from the mount " + fields.get(1));
    }

    private Optional<String> swapProblem() {
        if (!new MachineMemory(root).swapsOnlyToZram()) return Optional.empty();
        return Optional.of("this machine swaps only to zram, so sleeping sessions stay in memory in compressed form;"
                + " to fit more sessions, add a swap file");
    }

    Optional<String> offlineProblem() {
        if (!Files.exists(root.resolve("var/lib/rstudio-server/offline"))) return Optional.empty();
        return Optional.of("RStudio Server is offline, which also closes RStudio sessions in Carrel; remove the file"
                + " /var/lib/rstudio-server/offline");
    }

    /// A masked unit is a link to `/dev/null`.
    Optional<String> unmaskedProblem() {
        return unit(RSTUDIO)
                .filter(Files::isRegularFile)
                .map(_ -> "each upgrade of RStudio Server starts its own service, which lets system accounts sign in"
                        + " without Carrel; unless you need that service, run: systemctl mask --now " + RSTUDIO);
    }

    private Optional<Path> unit(String service) {
        if (!Files.isDirectory(root.resolve("run/systemd/system"))) return Optional.empty();
        return Stream.of("etc", "usr/lib", "lib")
                .map(it -> root.resolve(it + "/systemd/system/" + service + ".service"))
                .filter(Files::exists)
                .findFirst();
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            return path.toAbsolutePath();
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return List.of();
        }
    }
}
