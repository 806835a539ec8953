package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// What a node gives to sessions, as its administrator declared it.
/// @param total    cpu and memory for all sessions together
/// @param sessions most sessions at once, at least 0
/// @param starts   most sessions starting at once, at least 1; the rest wait in the queue
public record Capacity(Resources total, int sessions, int starts) {
    public Capacity {
        require(sessions >= 0, "the session limit cannot be negative");
        require(starts >= 1, "the limit on concurrent session starts must be at least 1");
    }
}
