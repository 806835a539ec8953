package org.carrel.web.rest;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;

/// Converts a feed of views into events: first the full state, then the differences from the previous view. A slow
/// reader skips views, so the feed never buffers more than the events of one view. The feed supports one reader on its
/// own virtual thread, but any thread may call `close`.
final class ChangeFeed implements Feed<Event> {
    private final Feed<View> views;
    private final Function<View, List<Event>> newEvents;
    private final Predicate<View> isLast;
    private final ArrayDeque<Event> pending = new ArrayDeque<>();
    private boolean finished;

    /// @param newEvents returns the events of a view that the reader may see and has not received yet
    /// @param isLast tests whether the feed ends after a view
    ChangeFeed(Feed<View> views, Function<View, List<Event>> newEvents, Predicate<View> isLast) {
        this.views = views;
        this.newEvents = newEvents;
        this.isLast = isLast;
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        long until = System.nanoTime() + timeout.toNanos();
        while (pending.isEmpty() && !finished) {
            long left = until - System.nanoTime();
            Optional<View> view = views.next(Duration.ofNanos(Math.max(0, left)));
            if (view.isPresent()) enqueueEvents(view.get());
            else if (views.ended()) finished = true;
            else return Optional.empty();
        }
        return Optional.ofNullable(pending.poll());
    }

    @Override
    public boolean ended() {
        return finished && pending.isEmpty();
    }

    @Override
    public void close() {
        views.close();
    }

    private void enqueueEvents(View view) {
        pending.addAll(newEvents.apply(view));
        finished = isLast.test(view);
    }
}
