package org.carrel.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.config.DefaultPaths;

/// Installs Debian packages with apt-get, for the demo and for `carrel setup`.
/// @param output receives progress messages for the user, one line at a time
public record SystemPackages(Tools tools, Consumer<String> output) {
    public static final List<String> SHINY = List.of("r-base-core", "r-cran-shiny");
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final int UPDATE_TRIES = 3;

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

    /// Installs the packages, and shows the last lines of apt-get's output if it fails.
    /// @return the exit status of apt-get
    public int install(List<String> packages) throws IOException, InterruptedException {
        List<String> last = new ArrayList<>();
        int status = 1;
        for (int attempt = 1; attempt <= UPDATE_TRIES && status != 0; attempt++) {
            status = tools.run(apt("update"), TIMEOUT, last::addAll);
            if (status != 0 && attempt < UPDATE_TRIES) output.accept("apt-get update failed, trying again");
        }
        // Continue even if the update failed, because the existing package lists may be sufficient.
        List<String> command = new ArrayList<>(apt("install"));
        command.add("--no-install-recommends");
        command.addAll(packages);
        last.clear();
        status = tools.run(command, TIMEOUT, last::addAll);
        if (status != 0) last.forEach(line -> output.accept("  " + line));
        return status;
    }

    private static List<String> apt(String verb) {
        return List.of("apt-get", "-q", "-y", "-o", "DPkg::Lock::Timeout=300", verb);
    }

    /// Returns the implementation that acts on the real machine.
    public static Tools machine(Consumer<String> output) {
        return new ThisMachine(output);
    }

    private record ThisMachine(Consumer<String> output) implements Tools {
        private static final int LAST_LINES = 5;
        private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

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
            try (Loop _ = showProgress(command.getFirst())) {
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

        private Loop showProgress(String program) {
            long start = System.nanoTime();
            Trigger pause = Trigger.pause(PROGRESS_INTERVAL);
            return Loop.of("install-progress", PROGRESS_INTERVAL, () -> {
                        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
                        output.accept(program + " … " + seconds + " s");
                        return pause;
                    })
                    .startAfter(pause);
        }
    }
}
