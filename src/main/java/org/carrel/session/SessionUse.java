package org.carrel.session;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionObservation;

/// Provides the usage ledger with the agent's observations of this node's sessions.
@FunctionalInterface
public interface SessionUse {
    /// Returns the latest observation of the session without blocking.
    SessionObservation observed(SessionId id);
}
