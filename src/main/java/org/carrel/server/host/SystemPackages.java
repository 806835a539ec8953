package org.carrel.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.config.DefaultPaths;

/// Installs Debian packages with apt-get, for the demo and for `carrel setup`.
public final class SystemPackages {
    public static final List<String> SHINY = List.of("r-base-core", "r-cran-shiny");
    /// Debian only recommends the compilers, and the R packages such as MASS that every course expects.
    public static final List<String> R_FOR_COURSES =
            List.of("r-base-core", "r-base-dev", "r-recommended", "r-cran-rmarkdown", "git");

    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final int UPDATE_TRIES = 3;
    /// With its defaults, apt-get waits for minutes for a mirror that does not respond.
    private static final List<String> UPDATE_LIMITS =
            List.of("-o", "Acquire::http::Timeout=10", "-o", "Acquire::Retries=0");
    /// A caching proxy may stay quiet while it fetches a large package.
    private static final List<String> INSTALL_LIMITS =
            List.of("-o", "Acquire::http::Timeout=15", "-o", "Acquire::Retries=1");

    private static final String MANUAL_INDEX_FLAG = "/var/lib/man-db/auto-update";
    /// On a machine from an image, man-db's trigger indexes all manual pages again, which can take minutes. It does
    /// nothing without its flag file, and man-db's daily job catches up. apt-get runs the second hook after a
    /// failure too.
    static final List<String> SKIP_MANUAL_INDEX = List.of(
            "-o",
            "DPkg::Pre-Invoke::=mv %1$s %1$s.carrel 2>/dev/null || true".formatted(MANUAL_INDEX_FLAG),
            "-o",
            "DPkg::Post-Invoke::=mv %1$s.carrel %1$s 2>/dev/null || true".formatted(MANUAL_INDEX_FLAG));

    private final Tools tools;
    private final Consumer<String> output;
    /// Only one apt-get can run at a time. The permit also guards `hasLists`.
    private final Semaphore turn = new Semaphore(1);

    private boolean hasLists;

    /// @param output receives progress messages for the user, one line at a time
    public SystemPackages(Tools tools, Consumer<String> output) {
        this.tools = tools;
        this.output = output;
    }

    /// The operating system functions that the installer needs. Tests use a fake.
    public interface Tools {
        boolean isRoot();

        boolean has(String program);

        boolean hasShiny();

        /// Runs a command.
        /// @param lines receives the last lines of output if the command fails
        /// @return the exit status, or 124 if the command timed out
        int run(List<String> command, Duration timeout, Consumer<List<String>> lines)
                throws IOException, InterruptedException;
    }

    public Tools tools() {
        return tools;
    }

    public boolean canInstall() {
        return tools.isRoot() && tools.has("apt-get");
    }

    /// Installs the packages, and shows the last lines of apt-get's output if it fails. A second caller waits until
    /// the first has finished or timed out.
    /// @return the exit status of apt-get
    public int install(List<String> packages) throws IOException, InterruptedException {
        turn.acquire();
        try {
            // Continue even if the update failed, because the existing package lists may be sufficient.
            if (!hasLists) hasLists = updateLists();
            List<String> command = apt(
                    Stream.concat(INSTALL_LIMITS.stream(), SKIP_MANUAL_INDEX.stream())
                            .toList(),
                    "install");
            command.add("--no-install-recommends");
            command.addAll(packages);
            List<String> last = new ArrayList<>();
            int status = tools.run(command, TIMEOUT, last::addAll);
            if (status != 0) last.forEach(line -> output.accept("  " + line));
            return status;
        } finally {
            turn.release();
        }
    }

    private boolean updateLists() throws IOException, InterruptedException {
        for (int attempt = 1; attempt <= UPDATE_TRIES; attempt++) {
            if (tools.run(apt(UPDATE_LIMITS, "update"), TIMEOUT, _ -> {}) == 0) return true;
            if (attempt < UPDATE_TRIES) output.accept("apt-get update failed, trying again");
        }
        return false;
    }

    private static List<String> apt(List<String> options, String verb) {
        List<String> command = new ArrayList<>(List.of("apt-get", "-q", "-y", "-o", "DPkg::Lock::Timeout=300"));
        command.addAll(options);
        command.add(verb);
        return command;
    }

    /// Returns the implementation that acts on the real machine.
    public static Tools machine(Consumer<String> output) {
        return new ThisMachine(output);
    }

    private record ThisMachine(Consumer<String> output) implements Tools {
        private static final int LAST_LINES = 5;

        @Override
        public boolean isRoot() {
            return DefaultPaths.isRoot();
        }

        @Override
        public boolean has(String program) {
            String path = System.getenv("PATH");
            for (String place : (path == null ? "/usr/bin:/bin" : path).split(":"))
                if (place.startsWith("/") && Files.isExecutable(Path.of(place, program))) return true;
            return false;
        }

        @Override
        public boolean hasShiny() {
            for (String library :
                    List.of("/usr/lib/R/site-library", "/usr/lib/R/library", "/usr/local/lib/R/site-library"))
                if (Files.exists(Path.of(library, "shiny", "DESCRIPTION"))) return true;
            try { // Shiny is not in a standard library directory, so ask R, which takes half a second.
                String check = "quit(status = !requireNamespace('shiny', quietly = TRUE))";
                return run(List.of("Rscript", "-e", check), Duration.ofSeconds(60), _ -> {}) == 0;
            } catch (IOException noR) {
                return false;
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public int run(List<String> command, Duration timeout, Consumer<List<String>> lines)
                throws IOException, InterruptedException {
            Deque<String> last = new ArrayDeque<>();
            try (Loop _ = InstallProgress.show(command.getFirst(), output)) {
                int status = ChildProgram.of(command)
                        .variable("DEBIAN_FRONTEND", "noninteractive")
                        .mergeErrors()
                        // Killing dpkg would leave packages half installed.
                        .stopGracefully()
                        .streamLines(timeout, line -> {
                            last.addLast(line);
                            if (last.size() > LAST_LINES) last.removeFirst();
                        })
                        .status();
                if (status != 0) lines.accept(List.copyOf(last));
                return status;
            } catch (ChildTimeoutException late) {
                last.addLast(String.valueOf(late.getMessage()));
                lines.accept(List.copyOf(last));
                return 124;
            }
        }
    }
}
