package org.carrel.session;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionObservation;

/// What this node's agent knows of the use of its sessions, for the ledger.
@FunctionalInterface
public interface SessionUse {
    /// Never blocks.
    SessionObservation observed(SessionId id);
}
