package org.carrel.domain.quota;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.user.Owner;

/// The sessions of the whole cluster, as one node currently knows them.
/// @param sessions the live and recently ended sessions, excluding services
/// @param groups maps a user to the group against which the user's sessions count
public record SessionCount(List<Known> sessions, Function<Owner, Optional<String>> groups) {
    /// @param live whether the session counts toward limits
    /// @param ending whether the session still counts but is stopping
    public record Known(SessionId id, SessionKey key, boolean live, boolean ending, Optional<Sleep> sleep) {}

    public SessionCount {
        sessions = List.copyOf(sessions);
    }

    Set<SessionKey> liveKeys() {
        return sessions.stream().filter(Known::live).map(Known::key).collect(Collectors.toSet());
    }

    /// Returns the keys of the sessions that do not count toward a limit because they are asleep.
    Set<SessionKey> exemptKeys(LimitScope scope) {
        return sessions.stream()
                .filter(it -> it.live() && !it.sleep().map(scope::counts).orElse(true))
                .map(Known::key)
                .collect(Collectors.toSet());
    }

    boolean hasLive(SessionKey key) {
        return sessions.stream()
                .anyMatch(session -> session.live() && session.key().equals(key));
    }

    boolean isEnding(LimitScope limitScope) {
        return sessions.stream().anyMatch(session -> session.ending() && counts(limitScope, session.key()));
    }

    boolean counts(LimitScope limitScope, SessionKey key) {
        return limitScope.includes(key, groups);
    }
}
