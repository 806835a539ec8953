package org.carrel.domain.node;

import org.carrel.domain.machine.Resources;

/// The additional figures of a node that admits sessions by their measured use (docs/adr/0099).
/// @param idleSessions the number of sessions that the node would put to sleep to make room
/// @param reclaimable the charges that are released when those sessions, and those that are falling asleep, sleep
/// @param warm the charges of the warm sessions
/// @param leftoverBytes memory under the cap that belongs to no running session, such as files in `/dev/shm`
public record Overcommit(
        Estimates estimates, int idleSessions, Resources reclaimable, Resources warm, long leftoverBytes) {
    public Overcommit(Estimates estimates, int idleSessions, Resources reclaimable) {
        this(estimates, idleSessions, reclaimable, Resources.NONE, 0);
    }

    Overcommit withWarm(Resources charges) {
        return new Overcommit(estimates, idleSessions, reclaimable, charges, leftoverBytes);
    }

    public static Overcommit of(Estimates estimates) {
        return new Overcommit(estimates, 0, Resources.NONE);
    }
}
