package org.carrel.domain.placement;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;

/// A lock server's response to a `KeyLockCall`.
public sealed interface KeyLockAnswer {
    /// The requester now holds the lock.
    /// @param remaining the time until the token expires
    /// @param holder the node on which the previous requester placed the session. This value may be out of date
    /// @param unsettled whether an earlier requester let its lock expire. That requester may have started a session
    ///     on any node
    record Acquired(FencingToken token, Duration remaining, Optional<NodeName> holder, boolean unsettled)
            implements KeyLockAnswer {}

    /// Another request holds the lock. Its outcome will be known soon.
    record HeldByOther(Duration retryAfter) implements KeyLockAnswer {}

    /// The lock server has reached its limit on concurrently locked keys.
    record Overloaded(Duration retryAfter) implements KeyLockAnswer {}

    record Acknowledged() implements KeyLockAnswer {}
}
