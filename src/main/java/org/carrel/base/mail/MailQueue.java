package org.carrel.base.mail;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends all of a node's email: over one connection at a time, at a limited rate, and again after a temporary failure
/// (ADR 95). The queue is kept in memory, and has no thread while it is empty.
public final class MailQueue implements Mailer, AlertSource, AutoCloseable {
    private static final AlertType DROPPED = AlertType.warning(
                    "notify.mail-dropped",
                    "could not send an email ({email}): {cause}",
                    "check the address and the settings in `mail`. Carrel's log lists all"
                            + " such emails. This notice disappears after a day")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(MailQueue.class);
    /// The limit applies to each priority, so that bulk mail cannot crowd out other mail.
    static final int MAX_QUEUED = 10_000;
    /// How long `send` waits for its turn and retries.
    static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);
    public static final Duration MAX_AGE = Duration.ofDays(1);
    private static final Duration ALERT_DURATION = Duration.ofDays(1);
    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(15);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final Mailer server;
    private final InstantSource time;
    private final MailPace pace;
    private final Map<Priority, Map<Object, Entry>> waiting = new EnumMap<>(Priority.class);
    private final Loop loop = Loop.onDemand("mail", CHECK_INTERVAL, this::sendDue);
    private volatile Optional<Dropped> lastDropped = Optional.empty();

    private record Dropped(Alert alert, Instant shownUntil) {}

    public enum Priority {
        /// The caller waits for the result.
        AWAITED,
        NORMAL,
        BULK
    }

    /// Sends at most one email. Each attempt runs the task again, so it can check that the recipient still has access.
    public interface Task {
        void run(Mailer server) throws IOException;
    }

    private final class Entry {
        final Priority priority;
        final Object key;
        final Task task;
        final Instant deadline;
        final CompletableFuture<Optional<IOException>> outcome = new CompletableFuture<>();
        Instant due = Instant.MIN;
        Duration retryDelay = FIRST_RETRY_DELAY;
        IOException failure = new TemporaryMailException("too many other emails are waiting; try again later");

        Entry(Priority priority, Object key, Task task, Instant deadline) {
            this.key = key;
            this.priority = priority;
            this.task = task;
            this.deadline = deadline;
        }

        void giveUp() {
            outcome.complete(Optional.of(failure));
            if (priority == Priority.AWAITED) return;
            log.warn("could not send an email {} cause=\"{}\"", key, failure.getMessage());
            Alert alert = DROPPED.with("email", key, "cause", failure.getMessage());
            lastDropped = Optional.of(new Dropped(alert, time.instant().plus(ALERT_DURATION)));
        }
    }

    public MailQueue(Mailer server, int perMinute, InstantSource time) {
        this.server = server;
        this.time = time;
        this.pace = new MailPace(perMinute);
    }

    /// Sends the email ahead of those in the background. After a failure, the email is no longer in the queue.
    @Override
    public void send(Mail mail) throws IOException {
        Entry entry = new Entry(
                Priority.AWAITED,
                new Object(),
                it -> it.send(mail),
                time.instant().plus(SEND_TIMEOUT));
        add(entry);
        try {
            Optional<IOException> failure = awaitOutcome(entry);
            if (failure.isPresent()) throw failure.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new TemporaryMailException("sending the email to " + mail.to() + " was interrupted");
        } catch (ExecutionException | TimeoutException _) {
            throw new TemporaryMailException("sending the email to " + mail.to() + " timed out");
        } finally {
            entry.outcome.cancel(false);
        }
    }

    /// Waits for an attempt that has started, because a caller that gave up would send the email again.
    private Optional<IOException> awaitOutcome(Entry entry)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return entry.outcome.get(1, TimeUnit.MINUTES);
        } catch (TimeoutException late) {
            if (withdraw(entry)) throw late;
            return entry.outcome.get(CONFIRMATION_TIMEOUT.plusMinutes(1).toSeconds(), TimeUnit.SECONDS);
        }
    }

    /// @return false if the entry is not waiting
    private synchronized boolean withdraw(Entry entry) {
        Map<Object, Entry> entries = waiting.get(entry.priority);
        return entries != null && entries.remove(entry.key, entry);
    }

    /// Runs the task in the background, and retries it for up to `MAX_AGE`.
    /// @param key log fields that identify the email. The task is ignored if one with this key is waiting
    public void submit(Priority priority, String key, Task task) {
        add(new Entry(priority, key, task, time.instant().plus(MAX_AGE)));
    }

    private synchronized void add(Entry entry) {
        Map<Object, Entry> entries = waiting.computeIfAbsent(entry.priority, _ -> new LinkedHashMap<>());
        if (entries.containsKey(entry.key)) return;
        if (entries.size() < MAX_QUEUED) entries.put(entry.key, entry);
        else entry.giveUp();
        loop.request();
    }

    private boolean sendDue() {
        while (!Thread.currentThread().isInterrupted()) {
            Optional<Entry> next = takeDue(time.instant());
            if (next.isEmpty() || !attempt(next.get())) break;
        }
        return size() > 0;
    }

    private synchronized Optional<Entry> takeDue(Instant now) {
        for (Map<Object, Entry> entries : waiting.values())
            for (var each = entries.values().iterator(); each.hasNext(); ) {
                Entry entry = each.next();
                if (now.isAfter(entry.deadline)) entry.giveUp();
                if (entry.outcome.isDone()) each.remove();
                else if (now.isBefore(pace.nextAllowed())) return Optional.empty();
                else if (!now.isBefore(entry.due)) {
                    each.remove();
                    return Optional.of(entry);
                }
            }
        return Optional.empty();
    }

    /// @return false if the server needs a pause
    private boolean attempt(Entry entry) {
        try {
            entry.task.run(mail -> {
                server.send(mail);
                pace.recordSent(time.instant());
            });
            entry.outcome.complete(Optional.empty());
        } catch (TemporaryMailException failed) {
            entry.failure = failed;
            retryLater(entry);
            return false;
        } catch (IOException | RuntimeException failed) {
            entry.failure = failed instanceof IOException refused ? refused : new IOException(failed);
            entry.giveUp();
        }
        return true;
    }

    private void retryLater(Entry entry) {
        if (entry.retryDelay.equals(FIRST_RETRY_DELAY))
            log.info("email deferred cause=\"{}\"", entry.failure.getMessage());
        entry.due = time.instant().plus(entry.retryDelay);
        entry.retryDelay = Collections.min(List.of(entry.retryDelay.multipliedBy(2), MAX_RETRY_DELAY));
        if (entry.due.isAfter(entry.deadline)) entry.giveUp();
        else add(entry);
    }

    synchronized int size() {
        return waiting.values().stream().mapToInt(Map::size).sum();
    }

    @Override
    public List<Alert> activeAlerts() {
        return lastDropped.filter(it -> time.instant().isBefore(it.shownUntil())).map(Dropped::alert).stream()
                .toList();
    }

    @Override
    public void close() {
        loop.close();
        if (size() > 0) log.warn("could not send all emails before stopping count={}", size());
    }
}
