package org.carrel.web.rest;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.web.api.LineInfo;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.session.Starts;

/// Keeps somebody's place in line for as long as it is read, and tells when something has changed: `waiting`, data
/// `LineInfo`, and at last `over`, when there is no more to wait for. One reader.
public final class QueueFeed implements Feed<Event> {
    /// How it stands with who waits.
    /// @param again when to ask next
    public record Standing(LineInfo line, Duration again) {}

    /// Asks for what is waited for, which keeps the place too.
    @FunctionalInterface
    public interface Ask {
        /// @return empty when there is no more to wait for
        Optional<Standing> ask() throws InterruptedException;
    }

    private final Ask ask;
    private final Runnable left;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<LineInfo> told = Optional.empty();
    private long askAt = System.nanoTime();
    private volatile boolean over;

    /// @param left run when the reader goes before there is no more to wait for
    public QueueFeed(Ask ask, Runnable left) {
        this.ask = ask;
        this.left = left;
    }

    /// For a session.
    /// @param ended told what came of it
    public QueueFeed(Starts starts, SessionRequest start, Consumer<Begun> ended, Runnable left) {
        this(
                () -> {
                    Begun begun = starts.start(start);
                    if (begun instanceof Begun.Waiting waiting)
                        return Optional.of(new Standing(fold(waiting), waiting.again()));
                    ended.accept(begun);
                    return Optional.empty();
                },
                left);
    }

    @Override
    public Optional<Event> next(Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!ended()) {
            long untilAsked = askAt - System.nanoTime();
            long untilDeadline = deadline - System.nanoTime();
            if (closed.await(Math.max(0, Math.min(untilAsked, untilDeadline)), TimeUnit.NANOSECONDS)) break;
            if (untilDeadline < untilAsked) break;
            Optional<Standing> standing = ask.ask();
            if (standing.isEmpty()) {
                over = true;
                return Optional.of(new Event("over", "{}"));
            }
            askAt = System.nanoTime() + standing.get().again().toNanos();
            LineInfo now = standing.get().line();
            if (told.equals(Optional.of(now))) continue;
            told = Optional.of(now);
            return Optional.of(EventStreams.event("waiting", now));
        }
        return Optional.empty();
    }

    private static LineInfo fold(Begun.Waiting waiting) {
        return new LineInfo(
                waiting.why().word(),
                waiting.why().sentence(),
                waiting.why().place().orElse(null),
                waiting.expected().map(Problems::fold).orElse(null));
    }

    @Override
    public boolean ended() {
        return over || closed.getCount() == 0;
    }

    @Override
    public void close() {
        if (closed.getCount() == 0) return;
        closed.countDown();
        if (!over) left.run();
    }
}
