package org.carrel.domain.node;

import java.util.Comparator;
import org.carrel.domain.machine.NodeName;

/// The permission to start a session for one session key. The key's lock server issues the token. All tokens for a key
/// are totally ordered, even across lock servers. Once a node has seen a token, it rejects reservations with earlier
/// tokens.
/// @param number the sequence number. It exceeds both the lock server's previous number and the requester's previous
///     number
/// @param by the lock server that issued the token
/// @param epoch increases when the lock server restarts, so that tokens stay unique
public record FencingToken(long number, NodeName by, long epoch) implements Comparable<FencingToken> {
    private static final Comparator<FencingToken> ORDER = Comparator.comparingLong(FencingToken::number)
            .thenComparing(token -> token.by().value())
            .thenComparingLong(FencingToken::epoch);

    @Override
    public int compareTo(FencingToken other) {
        return ORDER.compare(this, other);
    }
}
