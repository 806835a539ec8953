package org.carrel.feature.pools.model;

import org.carrel.domain.user.UserId;

/// The ownership of a pool machine as reported by its agent, which is the only authority on ownership.
public sealed interface Ownership {
    /// The machine is not ready yet, because its initial test session has not responded.
    record Preparing() implements Ownership {}

    record Free() implements Ownership {}

    /// The machine was claimed for a user or was launched for that user.
    record Held(UserId user) implements Ownership {}

    /// The machine is shutting itself down. It becomes free again after it is restarted.
    record Resting() implements Ownership {}

    /// The machine is permanently unavailable to users and may be terminated.
    record Retired() implements Ownership {}
}
