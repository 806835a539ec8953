package org.carrel.cluster.view;

import java.time.Duration;
import java.util.Optional;
import org.carrel.base.Threads;
import org.carrel.base.http.Feed;

/// Passes the current view and each later view to one reader, on a dedicated virtual thread.
public final class ViewFollower implements AutoCloseable {
    private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

    private final Feed<View> views;
    private final Thread thread;

    /// @param thread the name of the thread
    public ViewFollower(String thread, Views views, Reader reader) {
        this.views = views.follow();
        this.thread = Threads.start(thread, () -> follow(reader));
    }

    /// Delivers at most one view per second. Use this for a reader that scans all sessions or nodes, because views
    /// can change many times a second.
    public static ViewFollower atMostEverySecond(String thread, Views views, Reader reader) {
        return new ViewFollower(thread, views, view -> {
            reader.read(view);
            Thread.sleep(Duration.ofSeconds(1));
        });
    }

    @FunctionalInterface
    public interface Reader {
        void read(View view) throws InterruptedException;
    }

    private void follow(Reader reader) throws InterruptedException {
        while (!views.ended()) {
            Optional<View> next = views.next(POLL_TIMEOUT);
            if (next.isPresent()) reader.read(next.get());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        views.close();
    }
}
