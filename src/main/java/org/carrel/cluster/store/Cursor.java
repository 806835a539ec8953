package org.carrel.cluster.store;

/// The position up to which a reader has read a node's change log. A cursor is valid only in the Carrel process that
/// issued it. Any other process treats it as the start of the log.
/// @param run identifies the process that issued the cursor
public record Cursor(String run, long position) {
    public static final Cursor START = new Cursor("", 0);
}
