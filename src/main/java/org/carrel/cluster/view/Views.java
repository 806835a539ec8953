package org.carrel.cluster.view;

import org.carrel.base.http.Feed;
import org.carrel.domain.user.Owner;

/// Provides the current view. Getting it is a single volatile read, so event loops may do so.
public interface Views {
    View current();

    /// Returns a feed of the current view and all later views. A slow reader skips to the newest view.
    Feed<View> follow();

    /// Returns a feed for a page that shows one owner's sessions. The reader is woken when those sessions change or
    /// are sampled, and when a node changes state. Other changes may be delivered only when the reader's timeout
    /// expires.
    default Feed<View> follow(Owner owner) {
        return follow();
    }
}
