package org.carrel.base.child;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.base.Threads;

/// Describes another program, and runs it with a deadline that also covers its input and output (ADR 103).
///
/// A run ends when the program exits, even if a process that it left in the background keeps a pipe open. After a
/// timeout, an interrupt or any other exception, the program is killed together with its descendants.
public final class ChildProgram {
    public static final String SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin";

    private static final int DEFAULT_MAX_OUTPUT_BYTES = 64 << 10;
    private static final int MAX_ERROR_BYTES = 4096;
    private static final int MAX_ERROR_LINES = 3;
    private static final long MIN_PAUSE_NANOS = 50_000;
    private static final long MAX_PAUSE_NANOS = 100_000_000;

    private final ProcessBuilder builder;
    private Optional<Consumer<ProcessHandle>> watcher = Optional.empty();
    private String name;
    private Optional<String> input = Optional.empty();
    private int maxOutputBytes = DEFAULT_MAX_OUTPUT_BYTES;
    private Consumer<ProcessHandle> stop = ChildProgram::killTree;

    /// @param output the start of the standard output, or an empty string if the output was sent elsewhere
    /// @param errors the start of the standard error
    /// @param isTruncated whether the standard output exceeded its limit
    public record Result(int status, String output, String errors, boolean isTruncated) {
        /// @param message the start of the exception's message, such as "could not delete /tmp/a"
        public Result requireSuccess(String message) throws IOException {
            if (status != 0) throw failure(message);
            return this;
        }

        public IOException failure(String message) {
            String cause = String.join(
                    "; ", errors.strip().lines().limit(MAX_ERROR_LINES).toList());
            return new IOException(
                    message + ": " + (cause.isEmpty() ? "the program exited with status " + status : cause));
        }
    }

    @FunctionalInterface
    public interface LineHandler {
        void accept(String line) throws IOException;
    }

    private ChildProgram(List<String> command) {
        builder = new ProcessBuilder(List.copyOf(command)).redirectInput(new File("/dev/null"));
        // Messages leave out the arguments, because they may contain a secret.
        name = new File(command.getFirst()).getName();
    }

    /// The program inherits Carrel's environment and working directory.
    public static ChildProgram of(List<String> command) {
        return new ChildProgram(command);
    }

    /// The program runs in `/`, and its only variable is the system's `PATH`. Use this method for a program that
    /// runs as another user, because Carrel's variables can contain secrets.
    public static ChildProgram isolated(List<String> command) {
        return of(command).directory(Path.of("/")).environment(Map::clear).variable("PATH", SYSTEM_PATH);
    }

    /// Sets the subject of error messages, such as "cleaning up /tmp". The default is the program's file name.
    public ChildProgram named(String subject) {
        name = subject;
        return this;
    }

    /// @param check is called repeatedly by the thread that waits for the program. An exception stops the program
    public ChildProgram whileRunning(Consumer<ProcessHandle> check) {
        watcher = Optional.of(check);
        return this;
    }

    public ChildProgram directory(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    public ChildProgram variable(String variable, String value) {
        return environment(all -> all.put(variable, value));
    }

    public ChildProgram environment(Consumer<Map<String, String>> change) {
        change.accept(builder.environment());
        return this;
    }

    /// Sets the standard input, which is empty by default.
    public ChildProgram input(String text) {
        input = Optional.of(text);
        return input(Redirect.PIPE);
    }

    public ChildProgram input(Redirect source) {
        builder.redirectInput(source);
        return this;
    }

    public ChildProgram output(Redirect target) {
        builder.redirectOutput(target);
        return this;
    }

    public ChildProgram errors(Redirect target) {
        builder.redirectError(target);
        return this;
    }

    /// Makes the standard error a part of the standard output.
    public ChildProgram mergeErrors() {
        builder.redirectErrorStream(true);
        return this;
    }

    /// Further output is read and discarded, so that the program can finish.
    public ChildProgram maxOutputBytes(int limit) {
        maxOutputBytes = limit;
        return this;
    }

    /// Replaces the kill with a SIGTERM to the program alone. Use this if killing a descendant would do damage.
    public ChildProgram stopGracefully() {
        stop = ProcessHandle::destroy;
        return this;
    }

    /// @throws ChildTimeoutException if the program did not exit in time
    public Result run(Duration timeout) throws IOException, InterruptedException {
        LimitedBuffer output = new LimitedBuffer(maxOutputBytes);
        Result result = stream(timeout, output);
        return new Result(result.status(), output.toString(UTF_8), result.errors(), output.isTruncated);
    }

    /// Works like [#run], but reports an interrupt as an `IOException`, and keeps the thread's interrupt status.
    public Result runAsIo(Duration timeout) throws IOException {
        try {
            return run(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(name + " was interrupted");
        }
    }

    /// Works like [#stream], but passes on the output line by line.
    public Result streamLines(Duration timeout, LineHandler handler) throws IOException, InterruptedException {
        try (OutputLines lines = new OutputLines(handler)) {
            return stream(timeout, lines);
        }
    }

    /// Works like [#run], but passes on all output as it arrives. The calling thread writes to the target, so the
    /// deadline cannot end a write that blocks.
    public Result stream(Duration timeout, OutputStream target) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        LimitedBuffer errors = new LimitedBuffer(MAX_ERROR_BYTES);
        Process process = start();
        try {
            // The pipes are polled, because nothing can end a blocked read while any process has the pipe open.
            for (long pause = MIN_PAUSE_NANOS; ; ) {
                boolean hasExited = process.waitFor(pause, TimeUnit.NANOSECONDS);
                int count = copyAvailable(process.getInputStream(), target)
                        + copyAvailable(process.getErrorStream(), errors);
                if (hasExited) return new Result(process.exitValue(), "", errors.toString(UTF_8), false);
                if (watcher.isPresent()) watcher.get().accept(process.toHandle());
                if (Thread.interrupted()) throw new InterruptedException();
                if (System.nanoTime() - deadline > 0) throw new ChildTimeoutException(name, timeout);
                pause = count > 0 ? MIN_PAUSE_NANOS : Math.min(2 * pause, MAX_PAUSE_NANOS);
            }
        } finally {
            // The JDK closes the pipes when the process has exited.
            if (process.isAlive()) stop.accept(process.toHandle());
        }
    }

    /// Starts a program that has no deadline. The caller must read its output and end it. `ArchitectureTest` lists
    /// the callers.
    public Process start() throws IOException {
        Process process = builder.start();
        // A virtual thread that blocks on a pipe would keep its carrier thread.
        input.ifPresent(text -> Threads.startDaemon("child-input", () -> write(process, text)));
        return process;
    }

    private static void write(Process process, String text) {
        try (OutputStream pipe = process.getOutputStream()) {
            pipe.write(text.getBytes(UTF_8));
        } catch (IOException _) {
            // The program has stopped reading. Its exit status shows whether that is a failure.
        }
    }

    private static int copyAvailable(InputStream pipe, OutputStream target) throws IOException {
        byte[] bytes = pipe.readNBytes(pipe.available());
        if (bytes.length > 0) target.write(bytes);
        return bytes.length;
    }

    /// Kills the parent first, so that a script cannot continue with its next command.
    private static void killTree(ProcessHandle parent) {
        List<ProcessHandle> descendants = parent.descendants().toList();
        parent.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private static final class LimitedBuffer extends ByteArrayOutputStream {
        private final int limit;
        private boolean isTruncated;

        LimitedBuffer(int limit) {
            this.limit = limit;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            isTruncated |= length > limit - count;
            super.write(bytes, offset, Math.min(length, limit - count));
        }
    }
}
