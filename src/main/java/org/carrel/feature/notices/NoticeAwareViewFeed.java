package org.carrel.feature.notices;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;

/// A feed of views that repeats the latest view whenever the notices change. It is intended for readers that display
/// notices together with the view.
public final class NoticeAwareViewFeed implements Feed<View> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Feed<View> views;
    private final Notices notices;
    private Optional<View> last = Optional.empty();
    private List<Notice> shown;

    public NoticeAwareViewFeed(Feed<View> views, Notices notices) {
        this.views = views;
        this.notices = notices;
        this.shown = notices.shown();
    }

    @Override
    public Optional<View> next(Duration timeout) throws InterruptedException {
        long until = System.nanoTime() + timeout.toNanos();
        while (true) {
            long left = Math.max(0, until - System.nanoTime());
            Optional<View> next = views.next(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
            List<Notice> now = notices.shown();
            boolean changed = !now.equals(shown);
            shown = now;
            if (next.isPresent()) last = next;
            if (next.isPresent() || changed && last.isPresent()) return last;
            if (left == 0 || views.ended()) return Optional.empty();
        }
    }

    @Override
    public boolean ended() {
        return views.ended();
    }

    @Override
    public void close() {
        views.close();
    }
}
