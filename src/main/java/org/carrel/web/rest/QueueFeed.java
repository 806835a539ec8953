package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.api.LineInfo;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;

/// The event feed for a user who is waiting in a queue. While the feed is being read, the user keeps the queue
/// position.
///
/// Each status change produces a `waiting` event that contains a `LineInfo`. When the wait ends, the feed sends a final
/// `over` event. The feed supports a single reader.
public final class QueueFeed implements Feed<Event> {
    /// A poll waits for the end of a move, so a long pause between polls would only delay the session.
    private static final Duration PROGRESS_DELAY = Duration.ofMillis(200);

    /// The status of a queued request.
    /// @param pollDelay the delay before the next poll
    public record QueueStatus(LineInfo line, Duration pollDelay) {}

    /// Repeats the user's queued request. Each repetition keeps the request's position in the queue.
    @FunctionalInterface
    public interface Poller {
        /// Returns the current status, or empty if the wait has ended.
        Optional<QueueStatus> poll() throws InterruptedException;
    }

    private final Poller poller;
    private final Runnable onDisconnect;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<LineInfo> lastSent = Optional.empty();
    private long nextPollNanos = System.nanoTime();
    private volatile boolean over;

    /// @param onDisconnect runs if the reader disconnects before the wait ends
    public QueueFeed(Poller poller, Runnable onDisconnect) {
        this.poller = poller;
        this.onDisconnect = onDisconnect;
    }

    /// Creates a feed that waits for a session to start.
    /// @param ended receives the result when the wait ends
    public QueueFeed(Starts starts, SessionRequest start, Consumer<StartResult> ended, Runnable onDisconnect) {
        this(
                () -> {
                    StartResult result = starts.start(start);
                    if (result instanceof StartResult.Waiting waiting)
                        return Optional.of(new QueueStatus(toInfo(waiting), pollDelay(waiting)));
                    ended.accept(result);
                    return Optional.empty();
                },
                onDisconnect);
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!ended()) {
            long untilPoll = nextPollNanos - System.nanoTime();
            long untilDeadline = deadline - System.nanoTime();
            if (closed.await(Math.max(0, Math.min(untilPoll, untilDeadline)), TimeUnit.NANOSECONDS)) break;
            if (untilDeadline < untilPoll) break;
            Optional<QueueStatus> status = poller.poll();
            if (status.isEmpty()) {
                over = true;
                return Optional.of(new Event("over", "{}"));
            }
            nextPollNanos = System.nanoTime() + status.get().pollDelay().toNanos();
            LineInfo now = status.get().line();
            if (lastSent.equals(Optional.of(now))) continue;
            lastSent = Optional.of(now);
            return Optional.of(EventStreams.event("waiting", now));
        }
        return Optional.empty();
    }

    private static Duration pollDelay(StartResult.Waiting waiting) {
        return waiting.reason().percentDone().isPresent() ? PROGRESS_DELAY : waiting.retryAfter();
    }

    /// Returns the whole status. The waiting page starts with it too, so that the page and its updates agree.
    public static LineInfo toInfo(StartResult.Waiting waiting) {
        PlacementStage stage = waiting.reason();
        return new LineInfo(
                stage.word(),
                stage.sentence(),
                stage.queuePosition().orElse(null),
                waiting.expected().map(ProblemResponses::toInfo).orElse(null),
                stage.message().toField(),
                stage.percentDone().orElse(null),
                actionsOf(stage));
    }

    private static List<String> actionsOf(PlacementStage stage) {
        if (stage instanceof PlacementStage.HolderUnresponsive) return List.of("elsewhere");
        return stage instanceof PlacementStage.HomeUnavailable ? List.of("replica") : List.of();
    }

    @Override
    public boolean ended() {
        return over || closed.getCount() == 0;
    }

    @Override
    public void close() {
        if (closed.getCount() == 0) return;
        closed.countDown();
        if (!over) onDisconnect.run();
    }
}
