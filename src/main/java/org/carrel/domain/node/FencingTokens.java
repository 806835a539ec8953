package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionKey;

/// The latest token seen of each key. Whoever asks with a token learns of every session that was begun before; whoever
/// still holds an earlier token begins nothing here any more. So two askers who know nothing of each other can't both
/// begin, as long as each was answered by the node the other one chose (the first phase of Paxos: Lamport, "Paxos Made
/// Simple", 2.2).
///
/// Where the other one's node was silent, only those tell of it who were asked by both: see `isContested`.
///
/// Immutable. Lost at a restart; then the epoch stands in.
/// @param seen each key once, in the order in which they run out; a list, because each look copies it
record FencingTokens(List<Seen> seen) {
    static final FencingTokens NONE = new FencingTokens(List.of());
    /// Keys remembered; when there are more, the longest unasked go first.
    static final int KEYS_MOST = 1024;
    /// No message is under way for longer, and no asker reserves later than 3 s after its token began.
    static final Duration KEPT = Duration.ofSeconds(60);

    /// Askers remembered of one key; the one that was heard longest ago goes first.
    static final int ASKERS_MOST = 4;

    /// @param token  the latest
    /// @param until it is remembered
    /// @param asked the latest token of each asker, the latest heard at the end
    record Seen(SessionKey key, FencingToken token, Instant until, List<Asked> asked) {}

    record Asked(String asker, FencingToken token, Instant until) {}

    Optional<FencingToken> laterThan(FencingToken token, SessionKey key, Instant now) {
        return of(key).filter(latest -> now.isBefore(latest.until()))
                .map(Seen::token)
                .filter(latest -> latest.compareTo(token) > 0);
    }

    /// Whether somebody else asked lately with a token of another lock server, or of this one before it forgot. The
    /// asker's own lock server knows nothing of what came of it.
    boolean isContested(SessionKey key, String asker, FencingToken token, Instant now) {
        for (Asked asked : asked(key))
            if (now.isBefore(asked.until())
                    && !asked.asker().equals(asker)
                    && (!asked.token().by().equals(token.by()) || asked.token().epoch() != token.epoch())) return true;
        return false;
    }

    FencingTokens with(SessionKey key, String asker, FencingToken token, Instant now) {
        if (laterThan(token, key, now).isPresent()) return this;
        List<Asked> asked = new ArrayList<>(asked(key));
        asked.removeIf(one -> one.asker().equals(asker) || !now.isBefore(one.until()));
        if (asked.size() >= ASKERS_MOST) asked.removeFirst();
        Instant until = now.plus(KEPT);
        asked.add(new Asked(asker, token, until));
        List<Seen> next = new ArrayList<>(seen);
        int before = indexOf(key);
        if (before >= 0) next.remove(before);
        next.add(new Seen(key, token, until, List.copyOf(asked)));
        while (next.size() > KEYS_MOST || !now.isBefore(next.getFirst().until())) next.removeFirst();
        return new FencingTokens(next);
    }

    List<Asked> asked(SessionKey key) {
        return of(key).map(Seen::asked).orElse(List.of());
    }

    private Optional<Seen> of(SessionKey key) {
        int index = indexOf(key);
        return index < 0 ? Optional.empty() : Optional.of(seen.get(index));
    }

    /// From the end: who asks has mostly asked a moment ago.
    private int indexOf(SessionKey key) {
        int index = seen.size() - 1;
        while (index >= 0 && !seen.get(index).key().equals(key)) index--;
        return index;
    }
}
