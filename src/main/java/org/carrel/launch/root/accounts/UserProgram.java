package org.carrel.launch.root.accounts;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.carrel.base.child.ChildProgram;

/// An external program, such as tar, that accesses a user's files with that user's privileges. If the program ran as
/// root, the user could exploit it with specially prepared files.
///
/// The program runs at a lower priority than sessions. This class keeps the first `MAX_ERROR_BYTES` bytes of the
/// program's standard error.
public final class UserProgram implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int MAX_ERROR_BYTES = 2000;
    /// The maximum line length, which is enough for a message that contains the longest possible path.
    private static final int MAX_LINE_BYTES = 20_000;

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
    /// How long to wait for a killed program to exit. A program exceeds this time only if it is blocked on an
    /// unresponsive disk.
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(1);

    private final String name;
    private final Process process;
    private final CompletableFuture<String> errorOutput = new CompletableFuture<>();

    private UserProgram(String name, Process process, Consumer<String> errorLines) {
        this.name = name;
        this.process = process;
        // Use a platform thread, because reading from a pipe can block all virtual threads.
        Thread.ofPlatform().daemon().name("program-said").start(() -> readErrors(errorLines));
    }

    /// @param uid the user's uid, or empty to use this process's uid
    /// @param environment the variables to set in addition to `PATH` and the locale
    public static UserProgram start(OptionalInt uid, List<String> program, Map<String, String> environment)
            throws IOException {
        return start(uid, program, environment, _ -> {});
    }

    /// @param errorLines receives every line of the program's standard error, on another thread
    public static UserProgram start(
            OptionalInt uid, List<String> program, Map<String, String> environment, Consumer<String> errorLines)
            throws IOException {
        return start(uid, OptionalInt.empty(), program, environment, errorLines);
    }

    /// @param folderGid the gid of a group folder, which becomes the program's primary group
    public static UserProgram start(
            OptionalInt uid,
            OptionalInt folderGid,
            List<String> program,
            Map<String, String> environment,
            Consumer<String> errorLines)
            throws IOException {
        Process process = describe(uid, folderGid, program)
                .environment(all -> all.putAll(environment))
                .input(Redirect.PIPE)
                .start();
        return new UserProgram(nameOf(program), process, errorLines);
    }

    /// Describes a program that needs no stream of input, so that the caller can run it with a deadline.
    public static ChildProgram describe(OptionalInt uid, List<String> program) {
        return describe(uid, OptionalInt.empty(), program);
    }

    private static ChildProgram describe(OptionalInt uid, OptionalInt folderGid, List<String> program) {
        List<String> command = new ArrayList<>(List.of("nice", "-n", "10"));
        if (uid.isPresent()) command.addAll(Setpriv.dropTo(uid.getAsInt(), folderGid));
        command.addAll(program);
        return ChildProgram.isolated(command).named(nameOf(program)).variable("LC_ALL", "C.UTF-8");
    }

    private static String nameOf(List<String> program) {
        return Path.of(program.getFirst()).getFileName().toString();
    }

    private void readErrors(Consumer<String> errorLines) {
        try (InputStream errors = new BufferedInputStream(process.getErrorStream())) {
            ByteArrayOutputStream first = new ByteArrayOutputStream();
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = errors.read(); next >= 0; next = errors.read()) {
                if (first.size() < MAX_ERROR_BYTES) first.write(next);
                if (next == '\n') {
                    errorLines.accept(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                } else if (line.size() < MAX_LINE_BYTES) line.write(next);
            }
            errorOutput.complete(first.toString(StandardCharsets.UTF_8).strip());
        } catch (IOException gone) {
            errorOutput.complete("");
        }
    }

    /// Returns the stream to the program's standard input.
    public OutputStream input() {
        return process.getOutputStream();
    }

    /// Returns the stream from the program's standard output.
    public InputStream output() {
        return process.getInputStream();
    }

    /// Copies the source to the program's standard input, and waits for the program to exit successfully.
    ///
    /// If the source fails, its exception is passed on and the input stays open until `close` kills the program.
    /// The program must not mistake the failure for the end of the data.
    public void feedAndAwaitSuccess(InputStream source, String errorMessage) throws IOException, InterruptedException {
        byte[] buffer = new byte[BUFFER_BYTES];
        int length;
        do {
            length = source.read(buffer);
            try {
                if (length < 0) input().close();
                else input().write(buffer, 0, length);
            } catch (IOException brokenPipe) {
                // The program has stopped reading, and its own message says why.
                awaitSuccess(errorMessage);
                throw brokenPipe;
            }
        } while (length >= 0);
        awaitSuccess(errorMessage);
    }

    /// Waits for the program to exit successfully.
    /// @param errorMessage the start of the exception's message if the program fails
    public void awaitSuccess(String errorMessage) throws IOException, InterruptedException {
        int status = awaitExit(errorMessage);
        if (status != 0) throw failure(errorMessage, status);
    }

    /// Waits for the program to exit and returns its exit status.
    public int awaitExit(String errorMessage) throws IOException, InterruptedException {
        if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            throw new IOException(errorMessage + ": " + name + " timed out");
        return process.exitValue();
    }

    public IOException failure(String errorMessage, int status) throws IOException {
        return new IOException(errorMessage + ": "
                + (errorOutput().isEmpty() ? name + " exited with status " + status : errorOutput()));
    }

    /// Sends SIGTERM if the program does not exit within the timeout.
    public void terminateAfter(Duration timeout) throws InterruptedException {
        if (!process.waitFor(timeout)) process.destroy();
    }

    /// Waits until the `errorLines` callback has received all of the program's standard error. Call this method
    /// after the program has exited.
    public void awaitErrorLines() throws IOException, InterruptedException {
        try {
            errorOutput.get(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unread) {
            throw new IOException("could not read the error output of " + name, unread);
        }
    }

    /// Sends SIGKILL if the program does not exit within the timeout. Unlike `close`, this method leaves the pipes
    /// open, because closing them blocks while another thread writes to a hung program.
    public void killAfter(Duration timeout) throws InterruptedException {
        if (timeout.isZero() || !process.waitFor(timeout)) process.toHandle().destroyForcibly();
    }

    /// Returns the first lines of the program's standard error, joined into one line.
    public String errorOutput() throws IOException {
        try {
            return errorOutput
                    .get(5, TimeUnit.SECONDS)
                    .lines()
                    .limit(3)
                    .reduce((one, two) -> one + "; " + two)
                    .orElse("");
        } catch (ExecutionException | TimeoutException unavailable) {
            return "";
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", closing);
        }
    }

    /// Kills the program if it is still running, and waits briefly for it to exit, so that it no longer accesses
    /// any files.
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
