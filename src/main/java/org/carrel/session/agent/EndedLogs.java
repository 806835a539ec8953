package org.carrel.session.agent;

import java.io.IOException;
import java.io.OutputStream;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps what sessions printed last when they are no longer in any list: a file for each, which begins with the time of
/// its end. Together they take `BYTES_MOST` at most; then the oldest go before their time.
public final class EndedLogs implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EndedLogs.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final long BYTES_MOST = 1L << 30;
    private static final Duration SWEEP_EVERY = Duration.ofHours(1);
    private static final Duration SHIP_PATIENCE = Duration.ofSeconds(30);

    private final Lines lines;
    private final Consumer<Instant> onExpiry;
    private final Plan plan;
    private final InstantSource time;
    /// those of the last view that are done with
    private final Set<SessionId> done = new HashSet<>();
    private final Thread sweeper;
    private final ViewFollower views;

    /// Of a session that is still in the view.
    public interface Lines {
        List<String> last(SessionId session, int most);
    }

    /// @param keep after the session's end
    /// @param ship a program that takes lines from its standard input; empty: none does
    public record Plan(Path directory, Duration keep, List<String> ship) {
        /// for the system's log, be it journald's or a syslog daemon's
        public static final List<String> LOGGER = List.of("/usr/bin/logger", "-t", "carrel-session");

        public Plan {
            ship = List.copyOf(ship);
        }
    }

    /// @param onExpiry deletes whatever else is kept of the sessions that ended before a time
    public EndedLogs(Views views, Lines lines, Consumer<Instant> onExpiry, Plan plan, InstantSource time)
            throws IOException {
        this.lines = lines;
        this.onExpiry = onExpiry;
        this.plan = plan;
        this.time = time;
        Files.createDirectories(plan.directory());
        this.sweeper = Thread.ofVirtual().name("ended-logs-sweeper").start(this::sweepAlways);
        this.views = new ViewFollower("ended-logs", views, this::read);
    }

    private void read(View view) throws InterruptedException {
        done.retainAll(view.sessions().keySet());
        for (Session session : view.sessions().values())
            if (session.state() instanceof Ended(var why, var at) && done.add(session.id())) keep(session, at);
    }

    private void keep(Session session, Instant ended) throws InterruptedException {
        Path file = plan.directory()
                .resolve(
                        TIME.format(ended) + "-" + session.app() + "-" + session.owner() + "-" + session.id() + ".log");
        // kept before the last start
        if (Files.exists(file)) return;
        List<String> last = lines.last(session.id(), LogFile.LINES_MOST);
        if (last.isEmpty()) return;
        try {
            AtomicFile.replace(file, (String.join("\n", last) + "\n").getBytes(StandardCharsets.UTF_8));
            if (!plan.ship().isEmpty()) ship(session, last);
        } catch (IOException failed) {
            log.warn(
                    "could not save the log of an ended session session={} cause=\"{}\"",
                    session.id(),
                    failed.toString());
        }
    }

    /// @return the last ones, oldest first; empty when none are kept
    public List<String> last(SessionId session, int most) {
        try (Stream<Path> files = Files.list(plan.directory())) {
            Optional<Path> kept = files.filter(file -> file.toString().endsWith("-" + session + ".log"))
                    .findFirst();
            if (kept.isEmpty()) return List.of();
            List<String> all = Files.readAllLines(kept.get());
            return all.subList(Math.max(0, all.size() - most), all.size());
        } catch (IOException unreadable) {
            return List.of("(could not read the session log: " + unreadable.getMessage() + ")");
        }
    }

    private void ship(Session session, List<String> last) throws IOException, InterruptedException {
        String from = "session=" + session.id() + " app=" + session.app() + " owner=" + session.owner() + " ";
        Process shipper = new ProcessBuilder(plan.ship())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        // what doesn't read would hold this thread for ever
        Thread deadline = Thread.ofVirtual().start(() -> endLate(shipper));
        try (OutputStream to = shipper.getOutputStream()) {
            for (String line : last) to.write((from + line + "\n").getBytes(StandardCharsets.UTF_8));
        }
        int status = shipper.waitFor();
        deadline.interrupt();
        if (status != 0) throw new IOException(plan.ship().getFirst() + " exited with status " + status);
    }

    private static void endLate(Process shipper) {
        try {
            if (!shipper.waitFor(SHIP_PATIENCE.toSeconds(), TimeUnit.SECONDS)) shipper.destroyForcibly();
        } catch (InterruptedException intime) {
            // it has ended
        }
    }

    private void sweepAlways() {
        try {
            while (true) {
                sweep();
                Thread.sleep(SWEEP_EVERY);
            }
        } catch (InterruptedException closing) {
            // nothing is half done
        }
    }

    /// The names begin with the time, so their order is that of the ends.
    void sweep() {
        onExpiry.accept(time.instant().minus(plan.keep()));
        String oldest = TIME.format(time.instant().minus(plan.keep()));
        try (Stream<Path> files = Files.list(plan.directory())) {
            Deque<Path> kept =
                    new ArrayDeque<>(files.filter(file -> file.toString().endsWith(".log"))
                            .sorted(Comparator.comparing(Path::getFileName))
                            .toList());
            long bytes = 0;
            for (Path file : kept) bytes += Files.size(file);
            while (!kept.isEmpty()
                    && (bytes > BYTES_MOST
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
        sweeper.interrupt();
    }
}
