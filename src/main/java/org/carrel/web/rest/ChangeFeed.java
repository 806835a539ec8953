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

/// Turns views into events: everything shown once, then what differs from the view before. A slow reader skips
/// views, so that no more is ever held than one view shows. One reader, on its own virtual thread; `close` may come
/// from any thread.
final class ChangeFeed implements Feed<Event> {
    private final Feed<View> views;
    private final Function<View, List<Event>> news;
    private final Predicate<View> last;
    private final ArrayDeque<Event> pending = new ArrayDeque<>();
    private boolean finished;

    /// @param news what one reader may see of a view, and has not been told yet
    /// @param last after this view the feed ends
    ChangeFeed(Feed<View> views, Function<View, List<Event>> news, Predicate<View> last) {
        this.views = views;
        this.news = news;
        this.last = last;
    }

    @Override
    public Optional<Event> next(Duration patience) throws InterruptedException {
        long until = System.nanoTime() + patience.toNanos();
        while (pending.isEmpty() && !finished) {
            long left = until - System.nanoTime();
            Optional<View> view = views.next(Duration.ofNanos(Math.max(0, left)));
            if (view.isPresent()) tell(view.get());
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

    private void tell(View view) {
        pending.addAll(news.apply(view));
        finished = last.test(view);
    }
}
