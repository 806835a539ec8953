package org.carrel.session.placement;

import java.time.InstantSource;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.quota.QuotaDecider;
import org.carrel.domain.quota.SessionCount;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.view.Views;

/// This node as the quota server, for as long as the others take it for that: what it decides by is what it knows of
/// the whole cluster.
final class QuotaServer {
    private final Views views;
    private final AppCatalog appCatalog;
    private final InstantSource time;
    private QuotaDecider quotaDecider = QuotaDecider.NEW;

    /// @param views of a gateway, which hears of the sessions of all nodes
    /// @param time  steady
    QuotaServer(Views views, AppCatalog appCatalog, InstantSource time) {
        this.views = views;
        this.appCatalog = appCatalog;
        this.time = time;
    }

    synchronized QuotaAnswer answer(QuotaCall call) {
        QuotaDecider.Step step = quotaDecider.on(call, counted(), time.instant());
        quotaDecider = step.next();
        return step.answer();
    }

    private SessionCount counted() {
        return new SessionCount(
                views.current()
                        .withinReach()
                        .filter(session -> isCounted(session))
                        .map(session -> new SessionCount.Known(
                                session.id(),
                                session.key(),
                                session.state().isLive(),
                                session.state() instanceof SessionState.Draining))
                        .toList(),
                appCatalog::countedWith);
    }

    /// Copies of services, parents, shared sessions, and warm ones that nobody has claimed are nobody's to limit.
    private static boolean isCounted(Session session) {
        return !(session.owner() instanceof Owner.OfApp);
    }
}
