package org.carrel.cluster.view;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;

/// Passes the current view and each later view to one reader, in a [Loop]. If the reader fails, it continues
/// with the next view, because reading a view twice could repeat its effects.
public final class ViewFollower implements AutoCloseable {
    private static final Duration POLL_TIMEOUT = Duration.ofHours(1);
    private static final Duration MIN_SCAN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final Feed<View> views;
    private final Loop loop;
    private long notBeforeNanos = System.nanoTime();

    /// @param thread the name of the thread
    public ViewFollower(String thread, Views views, Reader reader) {
        this(thread, views.follow(), Duration.ZERO, reader);
    }

    private ViewFollower(String thread, Feed<View> views, Duration minPause, Reader reader) {
        this.views = views;
        this.loop = Loop.of(thread, RETRY_DELAY, () -> follow(minPause, reader)).start();
    }

    /// Delivers the views of [Views#followSessions].
    public static ViewFollower ofSessions(String thread, Views views, Reader reader) {
        return new ViewFollower(thread, views.followSessions(), Duration.ZERO, reader);
    }

    /// Delivers at most one view per second. Use this for a reader that scans all sessions or nodes, because views
    /// can change many times a second.
    public static ViewFollower atMostEverySecond(String thread, Feed<View> views, Reader reader) {
        return new ViewFollower(thread, views, MIN_SCAN_INTERVAL, reader);
    }

    @FunctionalInterface
    public interface Reader {
        void read(View view) throws InterruptedException;
    }

    private Trigger follow(Duration minPause, Reader reader) throws InterruptedException {
        if (views.ended()) return Trigger.END;
        Optional<View> next = views.next(POLL_TIMEOUT);
        if (next.isEmpty()) return Trigger.NOW;
        View view = next.get();
        // A pause after each view would cost a second wake-up even if views are rare.
        long early = notBeforeNanos - System.nanoTime();
        if (early > 0) {
            TimeUnit.NANOSECONDS.sleep(early);
            view = views.next(Duration.ZERO).orElse(view);
        }
        reader.read(view);
        notBeforeNanos = System.nanoTime() + minPause.toNanos();
        return Trigger.NOW;
    }

    @Override
    public void close() {
        loop.stop();
        views.close();
    }
}
