package org.carrel.session.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.session.agent.background.BackgroundQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a service's `install` command. The command runs as Carrel's own system user for at most one hour. If
/// Carrel stops, it stops the command and runs it again after the restart.
///
/// Up to 1 MiB of output is saved to a file. Callers can read the last 2,000 lines while the command runs.
final class ServiceInstallation {
    private static final Logger log = LoggerFactory.getLogger(ServiceInstallation.class);
    static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    static final int MAX_LINES = 2_000;
    private static final int MAX_LINE_LENGTH = 2_000;
    private static final long MAX_FILE_BYTES = 1L << 20;

    private final AppId app;
    private final List<String> command;
    private final Path directory;
    private final Path output;
    private final Deque<String> lines = new ArrayDeque<>();
    private final Thread thread;
    private final BackgroundQueue.Turn turn;
    private long nextMeasurementNanos = System.nanoTime();
    private long droppedLines;
    private long outputBytes;
    private volatile boolean finished;
    private volatile Optional<String> failure = Optional.empty();

    private ServiceInstallation(App app, List<String> command, Path directory, Path output, BackgroundQueue queue) {
        this.app = app.id();
        this.command = command;
        this.directory = directory;
        this.output = output;
        this.turn = queue.newTurn();
        this.thread = Thread.ofVirtual().name("install-" + app.id()).unstarted(this::run);
    }

    /// @param command the command and its arguments, which must not be empty
    /// @param logs the directory in which the output is saved as `<app>.install.log`
    static ServiceInstallation start(App app, List<String> command, Path logs, BackgroundQueue queue) {
        Path directory = app.directory().map(Path::of).orElse(logs);
        ServiceInstallation fresh =
                new ServiceInstallation(app, command, directory, logs.resolve(app.id() + ".install.log"), queue);
        fresh.thread.start();
        return fresh;
    }

    /// Returns a digest that is used to detect whether the command has changed.
    static String digest(List<String> command) {
        return HexFormat.of().formatHex(Digests.sha256(String.join("\0", command)));
    }

    List<String> command() {
        return command;
    }

    boolean isFinished() {
        return finished;
    }

    /// Returns the error message, or empty if the command succeeded or is still running.
    Optional<String> failure() {
        return failure;
    }

    /// Part of the install command's output.
    /// @param lines the output from the requested line onward. Lines that are no longer buffered are omitted
    /// @param next the line number to request next
    record Output(List<String> lines, long next) {}

    synchronized Output outputSince(long from) {
        long skip = Math.clamp(from - droppedLines, 0, lines.size());
        return new Output(lines.stream().skip(skip).toList(), droppedLines + lines.size());
    }

    /// Kills the command and all of its descendant processes.
    void stop() {
        thread.interrupt();
        // Carrel may exit next, so the thread must have time to kill the command.
        Threads.join(thread, STOP_TIMEOUT);
    }

    private void run() {
        try (turn) {
            if (!turn.await(Duration.ZERO)) add(BackgroundQueue.waitingLine());
            if (!turn.await(TIMEOUT)) throw new IOException("timed out while waiting for free memory");
            Files.createDirectories(output.getParent());
            ChildProgram program = ChildProgram.of(command)
                    .named("the install command")
                    .directory(directory)
                    // LC_ALL is meant only for Carrel itself. LANG has the same default as in sessions.
                    .environment(all -> all.remove("LC_ALL"))
                    .environment(all -> all.putIfAbsent("LANG", "C.UTF-8"))
                    .whileRunning(this::checkMemory)
                    .mergeErrors();
            try (OutputStream logFile = Files.newOutputStream(output)) {
                int status = program.streamLines(TIMEOUT, line -> capture(line, logFile))
                        .status();
                if (status != 0) failure = Optional.of("the install command exited with status " + status + lastLine());
            }
        } catch (ChildTimeoutException late) {
            failure = Optional.of(late.getMessage() + lastLine());
        } catch (CancellationException stopped) {
            failure = Optional.of(turn.reportShortage().text());
        } catch (IOException broken) {
            failure = Optional.of("could not run the install command: " + broken.getMessage());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            failure = Optional.of("the install command was interrupted");
        } finally {
            log.info(
                    "a service's install command finished app={} failure=\"{}\" output={}",
                    app,
                    failure.orElse(""),
                    output);
            finished = true;
        }
    }

    private void checkMemory(ProcessHandle process) {
        if (System.nanoTime() - nextMeasurementNanos < 0) return;
        nextMeasurementNanos = System.nanoTime() + BackgroundQueue.PROCESS_INTERVAL.toNanos();
        List<ProcessHandle> all =
                Stream.concat(Stream.of(process), process.descendants()).toList();
        all.forEach(ServiceInstallation::raiseOomScore);
        long bytes = all.stream().mapToLong(ServiceInstallation::residentBytes).sum();
        if (turn.mustStop(bytes)) throw new CancellationException();
    }

    /// The command inherits Carrel's low score, so the kernel would kill a session first.
    private static void raiseOomScore(ProcessHandle process) {
        try {
            Files.writeString(Path.of("/proc/" + process.pid() + "/oom_score_adj"), "1000");
        } catch (IOException _) {
            // The process has exited, or runs as another user.
        }
    }

    /// The command has no cgroup of its own. Source: proc_pid_status(5).
    private static long residentBytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(line -> line.startsWith("RssAnon:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .sum();
        } catch (IOException exited) {
            return 0;
        }
    }

    private void capture(String line, OutputStream logFile) throws IOException {
        String shown = Excerpts.of(line, MAX_LINE_LENGTH);
        byte[] bytes = (shown + "\n").getBytes(StandardCharsets.UTF_8);
        outputBytes += bytes.length;
        if (outputBytes <= MAX_FILE_BYTES) logFile.write(bytes);
        add(shown);
    }

    private synchronized void add(String line) {
        lines.addLast(line);
        if (lines.size() <= MAX_LINES) return;
        lines.removeFirst();
        droppedLines++;
    }

    private synchronized String lastLine() {
        return lines.isEmpty() ? "" : ": " + lines.getLast();
    }
}
