package org.carrel.web.page;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;

/// Produces the `state` events for one session's toolbar: first the current state, then each change. The feed ends when
/// the session is no longer listed or the user is no longer signed in. The sign-in is checked every 2 seconds.
final class ToolbarStateFeed implements Feed<Event> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final Feed<View> views;
    private final Function<View, Optional<String>> stateIn;
    private final BooleanSupplier stillAllowed;
    private String last = "";
    private volatile boolean closed;

    /// @param stateIn returns the state as one line of JSON, or empty if the session is gone
    ToolbarStateFeed(Feed<View> views, Function<View, Optional<String>> stateIn, BooleanSupplier stillAllowed) {
        this.views = views;
        this.stateIn = stateIn;
        this.stillAllowed = stillAllowed;
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!ended()) {
            if (!stillAllowed.getAsBoolean()) {
                close();
                break;
            }
            Duration left = Duration.ofNanos(deadline - System.nanoTime());
            if (left.isNegative()) break;
            Optional<View> view = views.next(left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
            if (view.isEmpty()) continue;
            Optional<String> state = stateIn.apply(view.get());
            if (state.isEmpty()) close();
            if (state.isEmpty() || state.get().equals(last)) continue;
            last = state.get();
            return Optional.of(new Event("state", last));
        }
        return Optional.empty();
    }

    @Override
    public boolean ended() {
        return closed || views.ended();
    }

    @Override
    public void close() {
        closed = true;
        views.close();
    }
}
