package org.carrel.session.access;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Machines of pools, as gateways see them: each is a session of its user, under the id of its `MachinePath`.
@FunctionalInterface
public interface Machines {
    Machines NONE = (_, _) -> false;

    /// May ask another node.
    boolean isOf(SessionId machine, Owner user) throws InterruptedException;
}
