package org.carrel.cluster.store;

/// How far a follower has read a node's changes. With a cursor of another run, the follower starts from the beginning.
/// @param run identifies the process that issued the cursor
public record Cursor(String run, long position) {
    public static final Cursor START = new Cursor("", 0);
}
