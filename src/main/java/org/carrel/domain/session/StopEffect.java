package org.carrel.domain.session;

/// What would happen to the objects in a running session's memory if the session were stopped now.
public enum StopEffect {
    LOSES,
    SAVES,
    /// The session suspends, but it is running a command that may not react to the request in time.
    MAY_LOSE
}
