package org.carrel.domain.placement;

import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.session.SessionKey;

/// A request to a lock server.
public sealed interface KeyLockCall {
    SessionKey key();

    /// Acquires the lock for a session key. Repeating the call returns the same fencing token.
    /// @param requester the ID of one placement on one gateway
    /// @param after the sequence number of the requester's previous token, initially 0. The new token gets a higher
    ///     sequence number
    record Acquire(SessionKey key, String requester, long after) implements KeyLockCall {}

    /// Releases the lock for a key.
    /// @param at the node that now runs the key's session, or empty if the token did not lead to a session
    record Release(SessionKey key, FencingToken token, Optional<NodeName> at) implements KeyLockCall {}
}
