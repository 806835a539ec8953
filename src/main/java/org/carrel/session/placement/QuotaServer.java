package org.carrel.session.placement;

import java.time.InstantSource;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.quota.QuotaDecider;
import org.carrel.domain.quota.SessionCount;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;

/// Enforces the session limits for the whole cluster, based on this node's view of all sessions. It receives requests
/// only while the gateways select this node as the quota server (see `NodeTracker.quotaServer`).
final class QuotaServer {
    private final Views views;
    private final AppCatalog appCatalog;
    private final InstantSource time;
    private QuotaDecider quotaDecider = QuotaDecider.NEW;

    /// @param views a gateway's views, which include the sessions of all nodes
    /// @param time a monotonic clock
    QuotaServer(Views views, AppCatalog appCatalog, InstantSource time) {
        this.views = views;
        this.appCatalog = appCatalog;
        this.time = time;
    }

    synchronized QuotaAnswer handle(QuotaCall call) {
        QuotaDecider.Step step = quotaDecider.on(call, countSessions(), time.instant());
        quotaDecider = step.next();
        return step.answer();
    }

    private SessionCount countSessions() {
        return new SessionCount(
                views.current()
                        .reachableSessions()
                        .filter(session -> isCounted(session))
                        .map(session -> new SessionCount.Known(
                                session.id(),
                                session.key(),
                                session.state().isLive(),
                                session.state() instanceof SessionState.Draining,
                                session.sleep()))
                        .toList(),
                appCatalog::quotaGroup);
    }

    /// Returns whether limits apply to the session. Service replicas, parent processes, shared processes and
    /// unclaimed warm sessions are exempt.
    private static boolean isCounted(Session session) {
        return !(session.owner() instanceof Owner.OfApp);
    }
}
