package org.carrel.launch.root.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.Durable;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.homes.ReplicaDirectory;
import org.carrel.launch.root.host.PerlScript;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds new content that rsync would skip, because the file has kept its size and modification time (ADR 153).
///
/// Before rsync starts, the receiver asks for the files whose change time (ctime) is after the previous copy. The
/// exchange uses the transfer's own streams, so the list needs no limit. Each record ends with a NUL:
/// ```
/// receiver: since <time, or nothing if no list is needed>
/// sender:   <size> <modification time> ./<path>     (any number of these)
/// sender:   until <time for the next request, or nothing if the list is incomplete>
/// ```
/// Both times use the sender's clock. A receiver that does not ask starts with rsync's greeting, `@RSYNCD`.
final class HiddenChanges {
    private static final Logger log = LoggerFactory.getLogger(HiddenChanges.class);
    private static final String SINCE = "since ";
    private static final String UNTIL = "until ";
    /// Longer records are cut off. No program can open such a path.
    private static final int MAX_RECORD_BYTES = 8 << 10;
    /// This is shorter than `Starter.IDLE_TIMEOUT`, after which the transfer fails.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /// The coarsest timestamps of any file system have steps of two seconds.
    private static final Duration TIMESTAMP_STEP = Duration.ofSeconds(3);

    private static final int EXIT_COMPARE_ALL = 200;
    private static final int EXIT_USE_BASIS = 201;

    /// What rsync must do to copy the hidden changes.
    enum Action {
        NOTHING,
        COMPARE_ALL,
        /// Link to `ReplicaDirectory.BASIS`, which lacks the changed files, instead of the replica.
        USE_BASIS
    }

    /// @param until the sender's time before which the action covers all changes, or empty if the search failed
    record Plan(Action action, Optional<Instant> until) {
        static final Plan NONE = new Plan(Action.NOTHING, Optional.empty());
    }

    private HiddenChanges() {}

    /// Answers the receiver's request, if it sends one. Returns when the receiver has started rsync.
    /// @param asOwner describes a program that runs with the rights of the home's owner
    static void answer(
            Path home, Function<List<String>, ChildProgram> asOwner, BufferedInputStream from, OutputStream to)
            throws IOException, InterruptedException {
        if (peek(from) != SINCE.charAt(0)) return;
        Optional<Instant> since = timeOf(readRecord(from), SINCE);
        Instant now = Instant.now();
        String until = now.minus(TIMESTAMP_STEP).toString();
        try {
            // A write to a memory-mapped page changes the timestamps only if the page was clean. After this flush,
            // every write is therefore either visible to rsync, or in the next list.
            Durable.flushTrees(List.of(home));
            if (since.isPresent()) {
                // If the clock was set back, any file may have changed.
                Instant start = since.get().isAfter(now) ? Instant.EPOCH : since.get();
                ChildProgram.Result find = asOwner.apply(findCommand(home, start)).stream(TIMEOUT, to);
                // Status 1 means that some files have vanished or cannot be read. rsync reports the latter.
                if (find.status() > 1) throw find.failure("could not search " + home);
            }
        } catch (IOException failed) {
            log.warn("could not list the changed files of a home directory home={} cause={}", home, failed.toString());
            until = "";
        }
        // The first NUL ends a record that a failure has cut off.
        writeRecord(to, "\0" + UNTIL + until);
        to.flush();
        peek(from);
    }

    /// A folder with a new change time and an old modification time may have been renamed. Its files then have new
    /// paths but old change times, so all of them are listed.
    private static List<String> findCommand(Path home, Instant since) {
        String time = "@" + since.getEpochSecond();
        String format = "%s %Ts %p\\0";
        List<String> command = new ArrayList<>(List.of("env", "--chdir=" + home, "find", ".", "-mindepth", "1"));
        command.addAll(List.of("-path", "./.cache", "-type", "d", "-prune", "-o", "-newerct", time, "("));
        command.addAll(List.of("-type", "f", "-printf", format, "-o", "-type", "d", "!", "-newermt", time, "-prune"));
        command.addAll(List.of("-exec", "find", "{}", "-type", "f", "-printf", format, ";", ")"));
        return command;
    }

    /// Asks the sender for its changed files, and compares them with the replica. The caller must delete
    /// `ReplicaDirectory.BASIS` after the transfer.
    /// @param since empty if only the time for the next request is needed
    static Plan ask(ReplicaDirectory replica, Optional<Instant> since, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        writeRecord(to, SINCE + since.map(Instant::toString).orElse(""));
        to.flush();
        if (since.isEmpty()) return new Plan(Action.NOTHING, readList(from, OutputStream.nullOutputStream()));
        Path basis = replica.prepare(ReplicaDirectory.BASIS);
        try (UserProgram perl =
                replica.start(PerlScript.command("hidden-changes.pl", replica.current(), basis), Map.of())) {
            Optional<Instant> until = readList(from, perl.input());
            String errorMessage = "could not compare the changed files with the replica";
            try {
                perl.input().close();
                int status = perl.awaitExit(errorMessage);
                return switch (status) {
                    case 0 -> new Plan(Action.NOTHING, until);
                    case EXIT_COMPARE_ALL -> new Plan(Action.COMPARE_ALL, until);
                    case EXIT_USE_BASIS -> new Plan(Action.USE_BASIS, until);
                    default -> throw perl.failure(errorMessage, status);
                };
            } catch (IOException failed) {
                // All other changes must still reach the replica.
                log.warn("could not find hidden changes user={} cause={}", replica.user(), failed.toString());
                return Plan.NONE;
            }
        }
    }

    /// Reads the whole list, even if the target fails, because rsync uses the stream next.
    private static Optional<Instant> readList(InputStream from, OutputStream target) throws IOException {
        boolean isComplete = true;
        while (true) {
            String entry = readRecord(from);
            if (entry.startsWith(UNTIL)) return isComplete ? timeOf(entry, UNTIL) : Optional.empty();
            try {
                if (isComplete) writeRecord(target, entry);
            } catch (IOException _) {
                isComplete = false;
            }
        }
    }

    private static Optional<Instant> timeOf(String entry, String prefix) throws IOException {
        if (entry.length() <= prefix.length()) return Optional.empty();
        try {
            return Optional.of(Instant.parse(entry.substring(prefix.length())));
        } catch (DateTimeParseException invalid) {
            throw new IOException("the list of changed files has an invalid time", invalid);
        }
    }

    /// Each character stands for one byte, because a file name need not be valid UTF-8.
    private static String readRecord(InputStream from) throws IOException {
        StringBuilder entry = new StringBuilder();
        for (int next = from.read(); next != 0; next = from.read()) {
            if (next < 0) throw new EOFException("the transfer ended before the list of changed files was complete");
            if (entry.length() < MAX_RECORD_BYTES) entry.append((char) next);
        }
        return entry.toString();
    }

    private static void writeRecord(OutputStream to, String entry) throws IOException {
        to.write((entry + "\0").getBytes(ISO_8859_1));
    }

    private static int peek(BufferedInputStream from) throws IOException {
        from.mark(1);
        int next = from.read();
        from.reset();
        return next;
    }
}
