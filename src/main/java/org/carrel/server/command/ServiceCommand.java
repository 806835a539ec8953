package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.cli.CommandWithSubcommands;
import org.carrel.server.host.Privileges;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel service`, which manages the systemd service.
@Command(
        name = "service",
        description = "Start Carrel at boot, with systemd or an init script.",
        subcommands = {ServiceCommand.Install.class, ServiceCommand.Uninstall.class},
        footer = {"", "Example:", "  sudo carrel service install"})
public final class ServiceCommand extends CommandWithSubcommands {

    enum Init {
        systemd,
        lsb
    }

    /// The options that select the service file's location and control whether the file may be changed.
    static final class TargetOptions {
        @Option(
                names = "--root",
                paramLabel = "DIR",
                defaultValue = "/",
                description = "Treat this directory as the root of the file system (default: ${DEFAULT-VALUE}).")
        private Path root = Path.of("/");

        @Option(
                names = "--init",
                description = "Init system, one of: ${COMPLETION-CANDIDATES} (default: the one this machine uses).")
        private @Nullable Init init;

        @Option(names = "--force", description = "Replace or remove the service file even if Carrel did not create it.")
        private boolean force;

        @Option(names = "--dry-run", description = "Show what would be done without changing anything.")
        private boolean dryRun;

        /// Returns the init system that `--init` specifies. The default is the init system that is running. If
        /// `--root` names a directory other than `/`, the default is the init system that is installed in that
        /// directory.
        Init init() {
            if (init != null) return init;
            Path marker = root.resolve(isRunningSystem() ? "run/systemd/system" : "usr/lib/systemd/systemd");
            return Files.exists(marker) ? Init.systemd : Init.lsb;
        }

        private boolean isRunningSystem() {
            return root.equals(Path.of("/"));
        }

        ServiceFile file() {
            return switch (init()) {
                case systemd -> new ServiceFile(root.resolve("etc/systemd/system/carrel.service"), "rw-r--r--");
                case lsb -> new ServiceFile(root.resolve("etc/init.d/carrel"), "rwxr-xr-x");
            };
        }

        /// Returns the symbolic link that `systemctl enable` creates.
        Path enablementLink() {
            return root.resolve("etc/systemd/system/multi-user.target.wants/carrel.service");
        }

        void report(String done, String would) {
            System.out.println("carrel: " + (dryRun ? "would " + would : done) + " " + file().path());
        }

        void requireRoot() throws IOException {
            if (!dryRun && isRunningSystem() && !Privileges.isRoot())
                throw new IOException(
                        "only root can change the service; run the command with sudo, or preview it with --dry-run");
        }
    }

    @Command(
            name = "install",
            mixinStandardHelpOptions = true,
            description = {
                "Install a systemd unit or init script that starts Carrel at boot.",
                "Sessions keep running when Carrel stops, crashes or is upgraded. A"
                        + " service file that Carrel did not create is not overwritten."
            },
            footer = {"", "Example:", "  sudo carrel service install --config /etc/carrel/carrel.yaml"})
    static final class Install implements Callable<Integer> {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "Settings file (default: carrel.yaml in the standard location).")
        private @Nullable Path config;

        @Option(names = "--print", description = "Print the service file instead of installing it.")
        private boolean print;

        @Mixin
        private TargetOptions target = new TargetOptions();

        @Override
        public Integer call() throws IOException {
            ServiceUnit unit = unit();
            String text = target.init() == Init.systemd ? unit.systemd() : unit.initScript();
            if (print) {
                System.out.print(text);
                return 0;
            }
            target.requireRoot();
            switch (target.file().write(text, target.force, !target.dryRun)) {
                case WRITTEN -> target.report("wrote", "write");
                case REPLACED -> target.report("replaced", "replace");
                case UNCHANGED, REMOVED, NOT_FOUND ->
                    target.report("nothing to do, already installed:", "keep the existing");
            }
            System.out.println("Next: " + nextStep());
            return 0;
        }

        private String nextStep() {
            boolean here = target.isRunningSystem();
            return switch (target.init()) {
                case systemd ->
                    here
                            ? "systemctl daemon-reload && systemctl enable --now carrel"
                            : "systemctl --root=" + target.root + " enable carrel";
                case lsb ->
                    "update-rc.d carrel defaults"
                            + (here ? " && service carrel start" : " (run this inside the target system)");
            };
        }

        private ServiceUnit unit() throws IOException {
            String program = System.getProperty("carrel.program");
            if (program == null)
                throw new IOException("could not determine the path of the `carrel` script, which the service needs."
                        + " Run the installation through that script: ./carrel service install");
            return new ServiceUnit(
                    Path.of(program),
                    Optional.ofNullable(config)
                            .map(file -> file.toAbsolutePath().normalize()),
                    Optional.ofNullable(System.getenv("CARREL_JAVA_HOME"))
                            .filter(home -> !home.isEmpty())
                            .map(Path::of));
        }
    }

    @Command(
            name = "uninstall",
            mixinStandardHelpOptions = true,
            description = "Remove the service file created by `carrel service"
                    + " install`. This command does not stop Carrel.",
            footer = {"", "Example:", "  sudo carrel service uninstall"})
    static final class Uninstall implements Callable<Integer> {
        @Mixin
        private TargetOptions target = new TargetOptions();

        @Override
        public Integer call() throws IOException {
            target.requireRoot();
            switch (target.file().remove(target.force, !target.dryRun)) {
                case REMOVED -> target.report("removed", "remove");
                case NOT_FOUND, UNCHANGED, WRITTEN, REPLACED ->
                    target.report("nothing to do, file not found:", "do nothing, file not found:");
            }
            boolean linked = Files.isSymbolicLink(target.enablementLink());
            if (target.init() == Init.systemd && linked && !target.dryRun) Files.delete(target.enablementLink());
            System.out.println(
                    switch (target.init()) {
                        case systemd ->
                            "Next: run `systemctl daemon-reload`. To stop Carrel as well,"
                                    + " run `systemctl stop carrel`; sessions keep running.";
                        case lsb -> "Next: update-rc.d carrel remove";
                    });
            return 0;
        }
    }
}
