package org.carrel.session.agent;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;

/// Applies changes of users and apps to this node's running sessions. When an account is removed, the monitor ends that
/// account's sessions. When a user may have lost access, the monitor triggers a new check of the open connections.
final class AccessRightsMonitor {
    private final UserStatuses users;
    private final Views views;
    private final AppCatalog appCatalog;
    private final AgentEventLoop eventLoop;
    private final SessionSharing sharing;
    private final AtomicLong appsVersion = new AtomicLong();
    private Map<AppId, Optional<AppRights>> seenApps = Map.of();
    private long announcedVersion;

    private record AppRights(Audience audience, Optional<Service> service) {}

    AccessRightsMonitor(
            UserStatuses users, Views views, AppCatalog appCatalog, AgentEventLoop eventLoop, SessionSharing sharing) {
        this.users = users;
        this.views = views;
        this.appCatalog = appCatalog;
        this.eventLoop = eventLoop;
        this.sharing = sharing;
    }

    /// Returns a counter that increases whenever a change of users or apps may affect access to a session. Never
    /// blocks.
    long version() {
        return users.version() + appsVersion.get();
    }

    /// Called once a second by one thread.
    void check() throws InterruptedException {

        List<Session> live = views.current().sessions().values().stream()
                .filter(it -> it.state().isLive())
                .toList();
        checkApps(live);
        for (Session session : live) dropFormerAccounts(session);
        long version = version();
        if (version != announcedVersion) eventLoop.rightsChanged();
        announcedVersion = version;
    }

    private void checkApps(List<Session> live) {
        Map<AppId, Optional<AppRights>> apps = new HashMap<>();
        for (Session session : live) apps.computeIfAbsent(session.app(), this::rightsOf);
        if (!seenApps.entrySet().containsAll(apps.entrySet())) appsVersion.incrementAndGet();
        seenApps = apps;
    }

    private Optional<AppRights> rightsOf(AppId id) {
        return appCatalog.definition(id).map(app -> new AppRights(app.audience(), app.service()));
    }

    private void dropFormerAccounts(Session session) throws InterruptedException {
        if (!(session.owner() instanceof UserId owner) || session.state() instanceof SessionState.Draining) return;
        if (users.isOwnerGone(session)) {
            eventLoop.send(new NodeEvent.Stop(session.id(), End.Stopped.ACCOUNT_REMOVED));
            return;
        }
        for (Participant guest : session.sharing().participants())
            if (guest.account().filter(it -> users.isGone(guest.user(), it)).isPresent())
                sharing.change(session.id(), owner, new SharingChange.Dismiss(guest.user()));
    }
}
