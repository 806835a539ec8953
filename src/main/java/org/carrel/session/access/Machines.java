package org.carrel.session.access;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Checks who owns a pool machine. Gateways treat each machine as a session of its user, with the ID from its
/// `MachinePath`.
@FunctionalInterface
public interface Machines {
    Machines NONE = (_, _) -> false;

    /// Returns whether the machine is assigned to the user. The call may query another node.
    boolean isAssignedTo(SessionId machine, Owner user) throws InterruptedException;
}
