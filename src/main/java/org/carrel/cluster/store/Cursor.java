package org.carrel.cluster.store;

/// A follower's position in a node's change log. A cursor issued by another process is treated as the start of the log.
/// @param run identifies the process that issued the cursor
public record Cursor(String run, long position) {
    public static final Cursor START = new Cursor("", 0);
}
