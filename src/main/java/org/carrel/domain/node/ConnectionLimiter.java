package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Limits the connections to one copy, on its own node, for all fronts together, and notifies fronts of room that found
/// it full and asked for that ("left word").
///
/// A notification reserves nothing: whoever connects first gets the room, and a front that comes too late asks again,
/// with the time its client has waited by then. So nothing must be given back. The front whose client has waited
/// longest is notified first; when the room is still there after `PASSED_ON`, so is the next.
///
/// Changes in place.
/// @param <W> who wants to be notified
public final class ConnectionLimiter<W> {
    /// A front across the room answers within a millisecond.
    public static final Duration PASSED_ON = Duration.ofMillis(20);

    private int most;
    private int connections;
    /// since when their clients have waited
    private final Map<W, Instant> words = new LinkedHashMap<>();

    /// @param most connections at once; what was said last holds
    /// @return whether there is room for one more, which is then taken
    public boolean enter(int most) {
        this.most = most;
        if (connections >= most) return false;
        connections++;
        return true;
    }

    public void leave() {
        if (connections == 0)
            throw new IllegalStateException("internal error: tried to release a connection, but no connection is open");
        connections--;
    }

    public void leaveWord(W who, Instant since, int most) {
        this.most = most;
        words.put(who, since);
    }

    public void takeWordBack(W who) {
        words.remove(who);
    }

    /// To be called after each end of a connection, after each `leaveWord`, and `PASSED_ON` after each answer.
    /// @return who is to be notified of room, once
    public Optional<W> next() {
        if (connections >= most) return Optional.empty();
        Optional<W> first =
                words.entrySet().stream().min(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
        first.ifPresent(words::remove);
        return first;
    }

    public int connections() {
        return connections;
    }

    /// Nobody would miss it.
    public boolean isIdle() {
        return connections == 0 && words.isEmpty();
    }
}
