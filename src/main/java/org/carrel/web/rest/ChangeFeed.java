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

/// Converts a feed of cluster snapshots (`View`) into events. The first events describe the full state, and later
/// events describe the changes.
///
/// The feed buffers the events of only one snapshot. If the reader is slow, intermediate snapshots are skipped.
///
/// The feed supports one reader on its own virtual thread. Any thread may call `close`.
final class ChangeFeed implements Feed<Event> {
    private final Feed<View> views;
    private final Function<View, List<Event>> newEvents;
    private final Predicate<View> isLast;
    private final ArrayDeque<Event> pending = new ArrayDeque<>();
    private boolean finished;

    /// @param newEvents converts a cluster snapshot to events. It omits events that the reader has already received
    ///     or is not allowed to see
    /// @param isLast tests whether the feed ends after the given snapshot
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
