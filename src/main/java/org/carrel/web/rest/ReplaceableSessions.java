package org.carrel.web.rest;

import java.util.Comparator;
import java.util.List;
import org.carrel.web.api.Problem.OwnSession;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.cluster.view.View;

/// Which sessions a user may end who has as many as allowed.
public final class ReplaceableSessions {
    private ReplaceableSessions() {}

    /// @param wanted what can't begin
    /// @return the one that began first at the beginning; none where ending one doesn't help
    public static List<OwnSession> of(QuotaExceeded quotaExceeded, SessionKey wanted, View view) {
        if (quotaExceeded instanceof QuotaExceeded.Time) return List.of();
        return view.withinReach()
                .filter(session -> session.owner().equals(wanted.owner())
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
