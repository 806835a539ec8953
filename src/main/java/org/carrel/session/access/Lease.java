package org.carrel.session.access;

/// A permission to forward one user's traffic to one session. All methods are thread-safe and never block.
public interface Lease extends AutoCloseable {
    /// Records user activity. Request bodies and data frames count, but polls, pings and plain GET requests do not.
    void recordInput(long bytes);

    /// Records that one of the user's pages opened (+1) or closed (-1) a long-lived connection.
    void connections(int change);

    /// Returns whether the lease is still valid. Call this method before each new connection. While a long-lived
    /// connection is open, also call it whenever the cluster view changes.
    boolean stillAllowed();

    @Override
    void close();
}
