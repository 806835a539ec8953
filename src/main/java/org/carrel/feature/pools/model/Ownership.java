package org.carrel.feature.pools.model;

import org.carrel.domain.user.UserId;

/// Whose a machine is, in the words of the agent inside it, the only one who knows.
public sealed interface Ownership {
    /// It isn't ready yet: the session that is tried first hasn't answered.
    record Preparing() implements Ownership {}

    record Free() implements Ownership {}

    /// It was claimed, or is bound since its launch.
    record Held(UserId user) implements Ownership {}

    /// It is switching itself off; free again when it is started.
    record Resting() implements Ownership {}

    /// Nobody's any more, for ever: it may be ended.
    record Retired() implements Ownership {}
}
