package org.carrel.session.agent.permissions;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.file.Rewrites;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AppPermissions;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.state.LiveSessions;

/// Applies changes of users and apps to this node's running sessions. It ends the sessions of removed users and
/// the jobs of disabled users. When a user may have lost access, it triggers a new check of the open connections.
public final class AccessRightsMonitor {
    private static final End APP_LOST =
            End.Stopped.withReason("an administrator", "you no longer have access to the app");

    private final UserStatuses users;
    private final Views views;
    private final SessionApps apps;
    private final AgentEventLoop eventLoop;
    private final SessionSharing sharing;
    private final InstantSource time;
    private final AtomicLong appsVersion = new AtomicLong();
    private Map<LiveSessions.AppKey, AppPermissions> seenApps = Map.of();
    private Map<SessionId, Instant> jobDeadlines = Map.of();
    private long announcedVersion;
    private final SessionChanges changes = new SessionChanges();

    public AccessRightsMonitor(
            UserStatuses users,
            Views views,
            SessionApps apps,
            AgentEventLoop eventLoop,
            SessionSharing sharing,
            InstantSource time) {
        this.users = users;
        this.views = views;
        this.apps = apps;
        this.eventLoop = eventLoop;
        this.sharing = sharing;
        this.time = time;
    }

    /// Returns a counter that increases whenever a change of users or apps may affect access to a session. Never
    /// blocks.
    public long version() {
        return users.version() + appsVersion.get();
    }

    /// Called once a second by one thread.
    public void check(LiveSessions live) throws InterruptedException {
        checkApps(live);
        stopJobsWithoutAccess(live);
        long version = version();
        View view = views.current();
        SessionChanges.Difference difference = changes.advanceTo(view);
        Collection<Session> affected = version == announcedVersion
                ? difference.changed()
                : view.sessions().values();
        for (Session session : affected)
            if (session.state().isLive() && !(session.state() instanceof SessionState.Draining)) {
                Optional<End> reason = users.reasonToStop(session);
                if (reason.isPresent()) eventLoop.send(new NodeEvent.Stop(session.id(), reason.get()));
            }
        // Dismissing a participant can fail, so every check tries again.
        for (Session session : live.withParticipants()) dismissFormerAccounts(session);
        if (version != announcedVersion) eventLoop.rightsChanged();
        announcedVersion = version;
        apps.save(affected);
        if (!difference.removed().isEmpty()) apps.forgetRemoved();
    }

    /// A stop cannot be undone, so it waits until the cause can no longer be a half-written settings file.
    private void stopJobsWithoutAccess(LiveSessions live) throws InterruptedException {
        Instant now = time.instant();
        Map<SessionId, Instant> deadlines = new HashMap<>();
        for (Session job : live.jobs()) {
            if (!AccessPolicy.ownerHasLostApp(job, apps.rightsOf(job), users)) continue;
            Instant deadline = jobDeadlines.getOrDefault(job.id(), now.plus(Rewrites.TIMEOUT));
            deadlines.put(job.id(), deadline);
            if (now.isAfter(deadline)) eventLoop.send(new NodeEvent.Stop(job.id(), APP_LOST));
        }
        jobDeadlines = deadlines;
    }

    private void checkApps(LiveSessions live) {
        Map<LiveSessions.AppKey, AppPermissions> current = new HashMap<>();
        live.onePerApp().forEach((app, session) -> current.put(app, apps.rightsOf(session)));
        if (!seenApps.entrySet().containsAll(current.entrySet())) appsVersion.incrementAndGet();
        seenApps = current;
    }

    private void dismissFormerAccounts(Session session) throws InterruptedException {
        if (!(session.owner() instanceof UserId owner) || session.state() instanceof SessionState.Draining) return;
        if (users.isOwnerGone(session)) return;
        for (Participant guest : session.sharing().participants())
            if (guest.account()
                    .filter(it -> users.isGuestGone(guest.user(), it))
                    .isPresent()) sharing.change(session.id(), owner, new SharingChange.Dismiss(guest.user()));
    }
}
