package org.carrel.web.rest;

import java.util.Comparator;
import java.util.List;
import org.carrel.api.Problem.OwnSession;
import org.carrel.cluster.view.View;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;

/// Suggests sessions to stop when a user has reached a session limit. Stopping one of them makes room for a new
/// session.
public final class ReplaceableSessions {
    private ReplaceableSessions() {}

    /// @param requested the key of the session that cannot start
    /// @return the sessions that the user could stop, oldest first. If stopping a session would not help, the list
    ///     is empty
    public static List<OwnSession> of(QuotaExceeded quotaExceeded, SessionKey requested, View view) {
        if (quotaExceeded instanceof QuotaExceeded.Time) return List.of();
        return view.reachableSessions()
                .filter(session -> session.owner().equals(requested.owner())
                        && session.state().isLive())
                .filter(session -> quotaExceeded.app().isEmpty()
                        || quotaExceeded.app().get().equals(session.app()))
                .sorted(Comparator.comparing(Session::since))
                .map(session -> new OwnSession(
                        session.id().value(),
                        session.app().value(),
                        session.key().name(),
                        session.since()))
                .toList();
    }
}
