package org.carrel.cluster.view;

import java.time.Duration;
import java.util.function.Predicate;
import org.carrel.base.http.Feed;
import org.carrel.domain.user.Owner;

/// Provides this node's view of the cluster. Getting the current view never waits for I/O, and is safe on an event
/// loop.
public interface Views {
    View current();

    /// Returns a feed of the current view and all later views. A slow reader skips to the newest view.
    Feed<View> follow();

    /// Like [#follow()], but may omit a view in which only the reports of the machines, such as their load, are new.
    /// The reader therefore sleeps while no session runs.
    default Feed<View> followSessions() {
        return follow();
    }

    /// Returns a feed of views for a page that shows one owner's sessions. The reader wakes when one of those
    /// sessions changes, one gets a new usage sample, or a node changes state. Other changes may arrive only when
    /// the reader's timeout expires.
    default Feed<View> follow(Owner owner) {
        return follow();
    }

    /// Waits until the view shows a change that another node has confirmed, because the client's next request reads the
    /// view. Returns at once if the feeds have too many readers.
    default void awaitShown(Predicate<View> showsChange, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Feed<View> updates = follow()) {
            while (!showsChange.test(current())) {
                Duration left = Duration.ofNanos(deadline - System.nanoTime());
                if (!left.isPositive() || updates.next(left).isEmpty()) return;
            }
        }
    }
}
