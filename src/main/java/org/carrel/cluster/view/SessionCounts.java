package org.carrel.cluster.view;

/// The numbers of sessions on a node.
/// @param asleep the number of sessions in use that are asleep
public record SessionCounts(int inUse, int starting, int queued, int asleep) {
    public static final SessionCounts NONE = new SessionCounts(0, 0, 0, 0);
}
