package org.carrel.session.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Header;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Lease;
import org.carrel.session.access.ServerGreeting;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.agent.permissions.AccessRightsMonitor;
import org.carrel.session.agent.permissions.SessionApps;
import org.carrel.session.agent.start.SessionReserver;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.SessionCredential;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Admits traffic to this node's sessions, as `AccessPolicy.admits` decides.
final class SessionAccess implements Admission {
    private static final Logger log = LoggerFactory.getLogger(SessionAccess.class);

    private final Views views;
    private final SessionApps apps;
    private final AccessRightsMonitor rights;
    private final SessionReserver reserver;
    private final UserStatuses users;
    private final Map<SessionId, SessionRuntime> sessionRuntimes;
    private final Map<KindId, KindDriver> kinds;
    private final InstantSource time;

    SessionAccess(
            AgentContext agentContext,
            UserStatuses users,
            Views views,
            SessionApps apps,
            AccessRightsMonitor rights,
            SessionReserver reserver) {
        this.reserver = reserver;
        this.views = views;
        this.apps = apps;
        this.rights = rights;
        this.users = users;
        this.sessionRuntimes = agentContext.runtimes();
        this.kinds = agentContext.kinds();
        this.time = agentContext.time();
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) {
        Optional<Session> allowed = views.current()
                .session(accessRequest.session())
                .map(this::withoutExpiredGuests)
                .filter(session -> AccessPolicy.admits(accessRequest.by(), session, apps.rightsOf(session), users))
                .filter(session -> supportsTraffic(session, accessRequest.kind()));
        if (allowed.isEmpty()) return new Verdict.Absent();
        Session session = allowed.get();
        if (session.state() instanceof Ready && !markOpened(session.id())) return new Verdict.NotYet(session);
        return open(session, accessRequest.by());
    }

    private boolean markOpened(SessionId id) {
        try {
            return reserver.markOpened(id);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Session withoutExpiredGuests(Session session) {
        Sharing sharing = session.sharing().withoutExpired(time.instant());
        return sharing == session.sharing() ? session : session.withSharing(sharing);
    }

    private static Optional<ShareRole> role(Session session, Principal principal) {
        return session.sharing().participant(principal.user()).map(Participant::role);
    }

    private boolean supportsTraffic(Session session, AccessRequest.Traffic traffic) {
        KindDriver driver = kinds.get(session.kind());
        return traffic == AccessRequest.Traffic.TCP
                || driver == null
                || driver.greeting().isEmpty();
    }

    private Verdict open(Session session, Principal principal) {
        return switch (session.state()) {
            case Reserved reserved -> new Verdict.NotYet(session);
            case Starting starting -> new Verdict.NotYet(session);
            case Ready(var workload) -> open(session, workload, principal);
            case Draining(var workload, var deadline, var reason) -> new Verdict.Gone(reason);
            case Ended(var end, var at) -> new Verdict.Gone(end);
        };
    }

    private Verdict open(Session session, Workload workload, Principal principal) {
        SessionRuntime sessionRuntime = sessionRuntimes.get(session.id());
        KindDriver driver = kinds.get(session.kind());
        // A ready session lacks its runtime or driver only if the session is ending concurrently.
        if (sessionRuntime == null || driver == null) return new Verdict.Absent();
        try {
            Optional<SessionCredential> credential =
                    driver.credential(sessionRuntime.record().served(), time.instant());
            Optional<ShareRole> role = role(session, principal);
            List<Header> inject = new ArrayList<>(credential
                    .map(SessionCredential::inject)
                    .orElse(sessionRuntime.record().connection().injectedHeaders()));
            role.ifPresent(it -> inject.add(new Header(KindDriver.ROLE_HEADER, it.word())));
            return new Verdict.Open(
                    new SessionRoute.Local(workload.endpoint()),
                    driver.rules(),
                    inject,
                    new SessionLease(session.id(), principal, role, sessionRuntime),
                    driver.greeting().map(greeting -> new ServerGreeting(greeting.bytes(), maxConnections(session))),
                    credential.map(SessionCredential::validFor));
        } catch (IOException failure) {
            log.error(
                    "could not sign the user in to the app session={} cause=\"{}\"",
                    session.id(),
                    failure.getMessage());
            return new Verdict.Unreachable("could not sign you in to the app: " + failure.getMessage());
        }
    }

    private int maxConnections(Session session) {
        return apps.rightsOf(session)
                .service()
                .flatMap(Service::front)
                .map(FrontRules::connections)
                .orElse(FrontRules.DEFAULT_CONNECTIONS);
    }

    /// A cached access decision. It is valid until the session or `AccessRightsMonitor.version` changes.
    private record CachedDecision(Session session, long version, boolean allowed) {}

    private final class SessionLease implements Lease {
        private final SessionId id;
        private final Principal principal;
        /// The role with which the user joined another user's session, or empty if the user is not such a
        /// participant.
        private final Optional<ShareRole> role;

        private final SessionRuntime sessionRuntime;
        private final AtomicInteger open = new AtomicInteger();
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile @Nullable CachedDecision cachedDecision;

        SessionLease(SessionId id, Principal principal, Optional<ShareRole> role, SessionRuntime sessionRuntime) {
            this.id = id;
            this.principal = principal;
            this.role = role;
            this.sessionRuntime = sessionRuntime;
            sessionRuntime.openLeases(1);
        }

        @Override
        public void recordInput(long bytes) {
            // Input from a view-only participant does not reset the idle timer.
            if (bytes > 0 && !role.equals(Optional.of(ShareRole.VIEW))) sessionRuntime.recordInput(time.instant());
        }

        @Override
        public void connections(int change) {
            if (closed.get()) return;
            open.addAndGet(change);
            count(change);
        }

        @Override
        public boolean stillAllowed() {
            Session session = views.current().sessions().get(id);
            if (closed.get() || session == null) return false;
            if (role.isPresent()) session = withoutExpiredGuests(session);
            // This runs for every request, so the policy is asked again only after something has changed.
            long version = rights.version();
            CachedDecision last = cachedDecision;
            if (last == null || last.session() != session || last.version() != version)
                cachedDecision = last = new CachedDecision(session, version, isAllowed(session));
            return last.allowed();
        }

        private boolean isAllowed(Session session) {
            return session.state() instanceof Ready
                    && role(session, principal).equals(role)
                    && AccessPolicy.admits(principal, session, apps.rightsOf(session), users);
        }

        @Override
        public void close() {
            if (!closed.compareAndSet(false, true)) return;
            count(-open.getAndSet(0));
            sessionRuntime.openLeases(-1);
        }

        private void count(int change) {
            sessionRuntime.connections(change);
            if (role.isPresent() && principal.user() instanceof UserId participant)
                sessionRuntime.connections(participant, change);
        }
    }
}
