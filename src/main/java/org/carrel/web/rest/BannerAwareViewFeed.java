package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;

/// A feed of cluster snapshots (`View`) that repeats the latest snapshot whenever the banners change. Banners are the
/// notices for all users. The repetition prompts a consumer that also displays banners to refresh them.
public final class BannerAwareViewFeed implements Feed<View> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Feed<View> views;
    private final Banners banners;
    private Optional<View> last = Optional.empty();
    private List<?> shown;

    public BannerAwareViewFeed(Feed<View> views, Banners banners) {
        this.views = views;
        this.banners = banners;
        this.shown = banners.banners();
    }

    @Override
    public Optional<View> next(Duration timeout) throws InterruptedException {
        long until = System.nanoTime() + timeout.toNanos();
        while (true) {
            long left = Math.max(0, until - System.nanoTime());
            Optional<View> next = views.next(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
            List<?> now = banners.banners();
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
