package org.carrel.launch;

/// A signal that Carrel sends to a workload.
public enum Signal {
    INT,
    TERM,
    /// The user-defined signals terminate any program that does not handle them.
    USR1,
    USR2,
    KILL,
    /// Freezes the program. Carrel never resumes it, so `KILL` must follow.
    STOP
}
