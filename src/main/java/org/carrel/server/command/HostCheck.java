package org.carrel.server.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.MachineMemory;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.config.Settings.ProxySharing;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.launch.admin.HomeImport;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.NativeLibraries;
import org.carrel.session.kind.EditorSettings;
import org.carrel.session.kind.RStudioDriver;

/// Finds the properties of a machine that limit Carrel, for `carrel check`. All findings are warnings, because
/// an installation may work in spite of them.
/// @param root the root of the file system
record HostCheck(Path root) {
    private static final String RSTUDIO = "rstudio-server";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern PROXY_VARIABLE = Pattern.compile("(?i)^\\s*(export\\s+)?https?_proxy=\\W*\\w");

    List<String> warnings(Settings settings, List<App> apps) {
        List<Optional<String>> found = new ArrayList<>();
        found.add(NativeLibraries.problem());
        found.add(labelProblem("carrel"));
        if (settings.node().roles().contains(Role.GATEWAY))
            found.add(settings.operations().mail().flatMap(HostCheck::mailProblem));
        if (settings.node().roles().contains(Role.AGENT)
                && settings.node().engine().isEmpty()) {
            found.add(noexecProblem(settings.stateDirectory()));
            found.add(settings.storage().sharedHomes().flatMap(this::noexecProblem));
            found.add(importProblem(PrivilegedStartup.directories(settings).homes()));
            if (settings.node().capacity().overcommits()) found.add(swapProblem());
            found.add(proxyProblem(settings.sessions().httpProxy(), settings.defaults()));
            if (!settings.sessions().hasEditorSettings()) found.add(ignoredSettingsProblem(apps));
            List<App> rstudio = apps.stream()
                    .filter(app -> app.kind().equals(RStudioDriver.ID) && !app.runsInContainer() && !app.runsOnEngine())
                    .toList();
            if (!rstudio.isEmpty()) found.addAll(List.of(offlineProblem(), compilerProblem()));
            if (rstudio.stream().anyMatch(app -> app.attachment().isPresent())) found.add(labelProblem(RSTUDIO));
            else if (!rstudio.isEmpty()) found.add(unmaskedProblem());
        }
        return found.stream().flatMap(Optional::stream).toList();
    }

    /// Adds a note to advice that cannot work on this machine.
    String withPackageManager(String problem) {
        if (!problem.contains("apt-get") || has("apt-get")) return problem;
        return problem + ". This machine has no apt-get, so install the equivalent with its own package manager";
    }

    static Optional<String> mailProblem(MailSettings mail) {
        try {
            Mailer.create(mail).tryConnection();
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of("could not use the mail server " + mail.server() + ": " + failed.getMessage()
                    + "; check the settings in `mail`");
        }
    }

    /// Reads the variables of the service, because sudo removes the proxy from those of this command.
    Optional<String> proxyProblem(ProxySharing sharing, Defaults defaults) {
        List<String> proxies = lines(root.resolve("etc/default/carrel")).stream()
                .filter(PROXY_VARIABLE.asPredicate())
                .toList();
        // With newer defaults, `none` is the choice of the administrator.
        if (sharing == ProxySharing.NONE && defaults.compareTo(Defaults.V0_18) < 0 && !proxies.isEmpty())
            return Optional.of("sessions do not get the HTTP proxy in /etc/default/carrel, so users may be unable to"
                    + " install packages; set sessions.http-proxy to anonymous");
        if (sharing == ProxySharing.ANONYMOUS && proxies.stream().anyMatch(line -> line.contains("@")))
            return Optional.of("sessions do not get the HTTP proxy in /etc/default/carrel, because its URL contains a"
                    + " password; to let every user read the password, set sessions.http-proxy to all");
        return Optional.empty();
    }

    Optional<String> ignoredSettingsProblem(List<App> apps) {
        List<String> files = apps.stream()
                .filter(app -> !app.environment().containsKey(EditorSettings.VARIABLE))
                .flatMap(app -> EditorSettings.sharedFiles(app).stream())
                .map(Path::toString)
                .distinct()
                .filter(file -> Files.exists(root.resolve(file.substring(1))))
                .toList();
        if (files.isEmpty()) return Optional.empty();
        return Optional.of("editors ignore settings in " + String.join(", ", files)
                + "; to load these files and those of users, set sessions.editor-settings to true");
    }

    private static Optional<String> importProblem(Path homes) {
        try {
            return Optional.of(HomeImport.unfinished(homes))
                    .filter(users -> !users.isEmpty())
                    .map(users -> "the import of these home directories has not finished: " + String.join(", ", users)
                            + "; repeat `carrel home import`, or delete " + homes + "/.importing.USER");
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    Optional<String> compilerProblem() {
        if (has("make") && has("gcc")) return Optional.empty();
        return Optional.of("R cannot compile packages without make and gcc; run: "
                + (has("dnf") ? "dnf install R-devel" : "apt-get install r-base-dev"));
    }

    private boolean has(String program) {
        return Stream.of("usr/local/bin", "usr/bin", "bin")
                .anyMatch(directory -> Files.exists(root.resolve(directory).resolve(program)));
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
