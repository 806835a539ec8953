package org.carrel.session.access;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Checks who owns a pool machine. Gateways treat each pool machine as a session that belongs to the assigned user. The
/// session ID comes from the machine's `MachinePath`.
@FunctionalInterface
public interface Machines {
    Machines NONE = (_, _) -> false;

    /// Returns whether the machine is assigned to the user. The call may query another node.
    boolean isAssignedTo(SessionId machine, Owner user) throws InterruptedException;
}
