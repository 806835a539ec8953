package org.carrel.session.agent.stop;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.session.agent.storage.RotatingLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the last log lines of ended sessions, so that the lines remain available after the sessions leave the session
/// list.
///
/// Each session has one file, whose name starts with the session's end time. If the files exceed `MAX_TOTAL_BYTES` in
/// total, the oldest files are deleted before their retention period ends.
public final class SessionLogArchive implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionLogArchive.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final long MAX_TOTAL_BYTES = 1L << 30;
    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(30);

    private final LogReader logReader;
    private final Consumer<Instant> onExpiry;
    private final Options options;
    private final InstantSource time;
    /// The sessions in the latest view whose logs have already been archived.
    private final Set<SessionId> archived = new HashSet<>();
    private final Loop sweeper;
    private final SessionChanges changes = new SessionChanges();
    private final ViewFollower views;

    /// Reads the log of a session that the agent still lists.
    public interface LogReader {
        List<String> lastLines(SessionId session, int maxLines);
    }

    /// @param retention how long a log is kept after the session ends
    /// @param forwardCommand a command that receives the log lines on standard input, or an empty list to disable
    ///     forwarding
    public record Options(Path directory, Duration retention, List<String> forwardCommand) {
        /// The command that forwards lines to the system log, which may be journald or a syslog daemon.
        public static final List<String> LOGGER = List.of("/usr/bin/logger", "-t", "carrel-session");

        public Options {
            forwardCommand = List.copyOf(forwardCommand);
        }
    }

    /// @param onExpiry receives the cutoff time at each cleanup. It deletes the remaining data, such as written
    ///     files, of sessions that ended before that time
    public SessionLogArchive(
            Views views, LogReader logReader, Consumer<Instant> onExpiry, Options options, InstantSource time)
            throws IOException {
        this.logReader = logReader;
        this.onExpiry = onExpiry;
        this.options = options;
        this.time = time;
        Files.createDirectories(options.directory());
        this.sweeper =
                Loop.every("ended-logs-sweeper", CLEANUP_INTERVAL, this::sweep).start();
        this.views = ViewFollower.ofSessions("ended-logs", views, this::archiveEndedSessions);
    }

    private void archiveEndedSessions(View view) throws InterruptedException {
        SessionChanges.Difference difference = changes.advanceTo(view);
        difference.removed().forEach(archived::remove);
        for (Session session : difference.changed())
            if (session.state() instanceof Ended(var reason, var at) && archived.add(session.id()))
                archive(session, at);
    }

    private void archive(Session session, Instant ended) throws InterruptedException {
        Path file = options.directory()
                .resolve(
                        TIME.format(ended) + "-" + session.app() + "-" + session.owner() + "-" + session.id() + ".log");
        // The log may have been archived before Carrel restarted.
        if (Files.exists(file)) return;
        List<String> last = logReader.lastLines(session.id(), RotatingLog.MAX_LINES);
        if (last.isEmpty()) return;
        try {
            AtomicFile.replace(file, (String.join("\n", last) + "\n").getBytes(StandardCharsets.UTF_8));
            if (!options.forwardCommand().isEmpty()) forward(session, last);
        } catch (IOException failed) {
            log.warn(
                    "could not save the log of an ended session session={} cause=\"{}\"",
                    session.id(),
                    failed.toString());
        }
    }

    /// Returns the last lines of an archived log, oldest first, or an empty list if the session has no archived
    /// log.
    public List<String> lastLines(SessionId session, int maxLines) {
        try (Stream<Path> files = Files.list(options.directory())) {
            Optional<Path> kept = files.filter(file -> file.toString().endsWith("-" + session + ".log"))
                    .findFirst();
            if (kept.isEmpty()) return List.of();
            List<String> all = Files.readAllLines(kept.get());
            return all.subList(Math.max(0, all.size() - maxLines), all.size());
        } catch (IOException unreadable) {
            return List.of("(could not read the session log: " + unreadable.getMessage() + ")");
        }
    }

    private void forward(Session session, List<String> last) throws IOException, InterruptedException {
        String from = "session=" + session.id() + " app=" + session.app() + " owner=" + session.owner() + " ";
        int status = ChildProgram.of(options.forwardCommand())
                .input(last.stream().map(line -> from + line + "\n").collect(Collectors.joining()))
                .mergeErrors()
                .output(Redirect.DISCARD)
                .run(FORWARD_TIMEOUT)
                .status();
        if (status != 0) throw new IOException(options.forwardCommand().getFirst() + " exited with status " + status);
    }

    /// Deletes the expired logs. If the archive still exceeds `MAX_TOTAL_BYTES`, also deletes the oldest remaining
    /// logs. Each file name begins with the time at which the session ended, so sorting by name puts the oldest
    /// first.
    void sweep() {
        onExpiry.accept(time.instant().minus(options.retention()));
        String oldest = TIME.format(time.instant().minus(options.retention()));
        try (Stream<Path> files = Files.list(options.directory())) {
            Deque<Path> kept =
                    new ArrayDeque<>(files.filter(file -> file.toString().endsWith(".log"))
                            .sorted(Comparator.comparing(Path::getFileName))
                            .toList());
            long bytes = 0;
            for (Path file : kept) bytes += Files.size(file);
            while (!kept.isEmpty()
                    && (bytes > MAX_TOTAL_BYTES
                            || kept.getFirst().getFileName().toString().compareTo(oldest) < 0)) {
                Path file = kept.removeFirst();
                bytes -= Files.size(file);
                Files.delete(file);
            }
        } catch (IOException failed) {
            log.warn("could not delete old session logs cause=\"{}\"", failed.toString());
        }
    }

    @Override
    public void close() {
        views.close();
        sweeper.stop();
    }
}
