package org.carrel.launch.process;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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

/// A program that touches a user's files with that user's rights: what lies there was made by them, and might be a
/// trap for root. It gives way to sessions. Of what it complains about, the first `SAID_MOST` bytes are kept.
final class UserProgram implements AutoCloseable {
    private static final int SAID_MOST = 2000;
    /// Enough for a message about the longest path.
    private static final int MAX_LINE_BYTES = 20_000;

    private static final Duration END_PATIENCE = Duration.ofSeconds(60);
    /// longer only where its disk hangs
    private static final Duration KILL_PATIENCE = Duration.ofSeconds(1);

    private final String name;
    private final Process process;
    private final CompletableFuture<String> said = new CompletableFuture<>();

    private UserProgram(String name, Process process, Consumer<String> errorLines) {
        this.name = name;
        this.process = process;
        // a platform thread: a pipe that is read may hold up all virtual ones
        Thread.ofPlatform().daemon().name("program-said").start(() -> listen(errorLines));
    }

    /// @param uid         of the user; empty: this program's own
    /// @param environment beside `PATH` and the language
    static UserProgram start(OptionalInt uid, List<String> program, Map<String, String> environment)
            throws IOException {
        return start(uid, program, environment, _ -> {});
    }

    /// @param errorLines receives every line of the program's standard error, on another thread
    static UserProgram start(
            OptionalInt uid, List<String> program, Map<String, String> environment, Consumer<String> errorLines)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("nice", "-n", "10"));
        if (uid.isPresent()) command.addAll(Spawn.dropTo(uid.getAsInt()));
        command.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().putAll(environment);
        builder.directory(Path.of("/").toFile());
        return new UserProgram(Path.of(program.getFirst()).getFileName().toString(), builder.start(), errorLines);
    }

    private void listen(Consumer<String> errorLines) {
        try (InputStream errors = new BufferedInputStream(process.getErrorStream())) {
            ByteArrayOutputStream first = new ByteArrayOutputStream();
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = errors.read(); next >= 0; next = errors.read()) {
                if (first.size() < SAID_MOST) first.write(next);
                if (next == '\n') {
                    errorLines.accept(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                } else if (line.size() < MAX_LINE_BYTES) line.write(next);
            }
            said.complete(first.toString(StandardCharsets.UTF_8).strip());
        } catch (IOException gone) {
            said.complete("");
        }
    }

    /// What it reads.
    OutputStream input() {
        return process.getOutputStream();
    }

    /// What it writes.
    InputStream output() {
        return process.getInputStream();
    }

    /// @param otherwise what has gone wrong when it fails
    void end(String otherwise) throws IOException, InterruptedException {
        int status = status(otherwise);
        if (status != 0) throw failure(otherwise, status);
    }

    /// As it ended.
    int status(String otherwise) throws IOException, InterruptedException {
        if (!process.waitFor(END_PATIENCE.toSeconds(), TimeUnit.SECONDS))
            throw new IOException(otherwise + ": " + name + " timed out");
        return process.exitValue();
    }

    IOException failure(String otherwise, int status) throws IOException {
        return new IOException(otherwise + ": " + (said().isEmpty() ? name + " exited with status " + status : said()));
    }

    /// Asks it to end, when it doesn't by itself.
    void endWithin(Duration patience) throws InterruptedException {
        if (!process.waitFor(patience)) process.destroy();
    }

    /// Waits until every line of the ended program's standard error has been passed on.
    void awaitErrorLines() throws IOException, InterruptedException {
        try {
            said.get(END_PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unread) {
            throw new IOException("could not read the error output of " + name, unread);
        }
    }

    void kill() {
        process.destroyForcibly();
    }

    /// Its first complaints, in one line.
    String said() throws IOException {
        try {
            return said.get(5, TimeUnit.SECONDS)
                    .lines()
                    .limit(3)
                    .reduce((one, two) -> one + "; " + two)
                    .orElse("");
        } catch (ExecutionException | TimeoutException silent) {
            return "";
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", closing);
        }
    }

    /// Ends it, if it hasn't ended, and waits until it touches nothing any more.
    @Override
    public void close() {
        kill();
        try {
            process.waitFor(KILL_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
