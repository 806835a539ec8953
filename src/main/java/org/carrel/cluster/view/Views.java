package org.carrel.cluster.view;

import org.carrel.domain.user.Owner;
import org.carrel.base.http.Feed;

/// Where the present view is found. Reading it is one volatile read: event loops may.
public interface Views {
    View current();

    /// Views as they change, the present one first. A slow reader skips to the newest.
    Feed<View> follow();

    /// For a page that shows one owner's sessions. It is woken when these change or are sampled, and when a machine
    /// changes its state; of all else it may learn only when its patience is over.
    default Feed<View> follow(Owner owner) {
        return follow();
    }
}
