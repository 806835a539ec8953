package org.carrel.session.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.carrel.base.http.Header;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Proof;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.Greeted;
import org.carrel.session.access.Lease;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Admits traffic to this node's sessions, as `AccessPolicy.admits` decides.
final class SessionAccess implements Admission {
    private static final Logger log = LoggerFactory.getLogger(SessionAccess.class);

    private final Views views;
    private final AppCatalog appCatalog;
    private final RightsMonitor rights;
    private final UserStatuses users;
    private final Map<SessionId, SessionRuntime> sessionRuntimes;
    private final Map<KindId, KindDriver> kinds;
    private final InstantSource time;

    SessionAccess(AgentParts agentParts, Views views, AppCatalog appCatalog, RightsMonitor rights) {
        this.views = views;
        this.appCatalog = appCatalog;
        this.rights = rights;
        this.users = agentParts.users();
        this.sessionRuntimes = agentParts.runtimes();
        this.kinds = agentParts.kinds();
        this.time = agentParts.time();
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) {
        return views.current()
                .session(accessRequest.session())
                .map(this::withoutExpiredGuests)
                .filter(session ->
                        AccessPolicy.admits(accessRequest.by(), session, appCatalog.definition(session.app()), users))
                .filter(session -> understands(session, accessRequest.kind()))
                .map(session -> open(session, accessRequest.by()))
                .orElseGet(Verdict.Absent::new);
    }

    private Session withoutExpiredGuests(Session session) {
        Sharing sharing = session.sharing().at(time.instant());
        return sharing == session.sharing() ? session : session.shared(sharing);
    }

    private static Optional<ShareRole> role(Session session, Principal by) {
        return session.sharing().participant(by.user()).map(Participant::role);
    }

    private boolean understands(Session session, AccessRequest.Traffic traffic) {
        KindDriver driver = kinds.get(session.kind());
        return traffic == AccessRequest.Traffic.TCP
                || driver == null
                || driver.greeting().isEmpty();
    }

    private Verdict open(Session session, Principal by) {
        return switch (session.state()) {
            case Reserved reserved -> new Verdict.NotYet(session);
            case Starting starting -> new Verdict.NotYet(session);
            case Ready(var workload) -> open(session, workload, by);
            case Draining(var workload, var deadline, var because) -> new Verdict.Gone(because);
            case Ended(var end, var at) -> new Verdict.Gone(end);
        };
    }

    private Verdict open(Session session, Workload workload, Principal by) {
        SessionRuntime sessionRuntime = sessionRuntimes.get(session.id());
        KindDriver driver = kinds.get(session.kind());
        // ready without either can only be a race with its end
        if (sessionRuntime == null || driver == null) return new Verdict.Absent();
        try {
            Optional<Proof> proof = driver.proof(sessionRuntime.record().served(), time.instant());
            Optional<ShareRole> role = role(session, by);
            List<Header> inject = new ArrayList<>(
                    proof.map(Proof::inject).orElse(sessionRuntime.record().inject()));
            role.ifPresent(it -> inject.add(new Header(KindDriver.ROLE_HEADER, it.word())));
            return new Verdict.Open(
                    new Carrier.Near(workload.endpoint()),
                    driver.rules(),
                    inject,
                    new DeskLease(session.id(), by, role, sessionRuntime),
                    driver.greeting().map(greeting -> new Greeted(greeting.bytes(), connectionsMost(session))),
                    proof.map(Proof::fresh));
        } catch (IOException unproved) {
            log.error(
                    "could not sign the user in to the app session={} cause=\"{}\"",
                    session.id(),
                    unproved.getMessage());
            return new Verdict.Unreachable("could not sign you in to the app: " + unproved.getMessage());
        }
    }

    private int connectionsMost(Session session) {
        return appCatalog
                .find(session.app())
                .flatMap(entry -> entry.app().service())
                .flatMap(Service::front)
                .map(FrontRules::connections)
                .orElse(FrontRules.DEFAULT_CONNECTIONS);
    }

    /// The access decision for one state of a session and one `RightsMonitor.version`.
    private record Checked(Session session, long version, boolean allowed) {}

    private final class DeskLease implements Lease {
        private final SessionId id;
        private final Principal by;
        /// of a participant
        private final Optional<ShareRole> role;

        private final SessionRuntime sessionRuntime;
        private final AtomicInteger open = new AtomicInteger();
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile @Nullable Checked checked;

        DeskLease(SessionId id, Principal by, Optional<ShareRole> role, SessionRuntime sessionRuntime) {
            this.id = id;
            this.by = by;
            this.role = role;
            this.sessionRuntime = sessionRuntime;
            sessionRuntime.ways(1);
        }

        @Override
        public void sawInput(long bytes) {
            // who only looks keeps nothing running
            if (bytes > 0 && !role.equals(Optional.of(ShareRole.VIEW))) sessionRuntime.used(time.instant());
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
            Checked last = checked;
            if (last == null || last.session() != session || last.version() != version)
                checked = last = new Checked(session, version, isAllowed(session));
            return last.allowed();
        }

        private boolean isAllowed(Session session) {
            return session.state() instanceof Ready
                    && role(session, by).equals(role)
                    && AccessPolicy.admits(by, session, appCatalog.definition(session.app()), users);
        }

        @Override
        public void close() {
            if (!closed.compareAndSet(false, true)) return;
            count(-open.getAndSet(0));
            sessionRuntime.ways(-1);
        }

        private void count(int change) {
            sessionRuntime.connections(change);
            if (role.isPresent() && by.user() instanceof UserId participant)
                sessionRuntime.connections(participant, change);
        }
    }
}
