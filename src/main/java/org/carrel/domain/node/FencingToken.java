package org.carrel.domain.node;

import java.util.Comparator;
import org.carrel.domain.machine.NodeName;

/// The permission to start a session for one session key, issued by the key's lock server. The tokens of a key are
/// totally ordered, even across lock servers. A node that has seen a token rejects reservations with an earlier token.
/// @param number a number that is higher than all earlier numbers from this lock server, and than the requester's
///     previous token
/// @param by the lock server that issued the token
/// @param epoch the lock server's epoch, which keeps tokens unique across restarts
public record FencingToken(long number, NodeName by, long epoch) implements Comparable<FencingToken> {
    private static final Comparator<FencingToken> ORDER = Comparator.comparingLong(FencingToken::number)
            .thenComparing(token -> token.by().value())
            .thenComparingLong(FencingToken::epoch);

    @Override
    public int compareTo(FencingToken other) {
        return ORDER.compare(this, other);
    }
}
