package org.carrel.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.app.App;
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
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.http.Header;
import org.carrel.kind.KindDriver;
import org.carrel.kind.KindDriver.Proof;
import org.carrel.port.AccessRequest;
import org.carrel.port.Admission;
import org.carrel.port.AppCatalog;
import org.carrel.port.Carrier;
import org.carrel.port.Greeted;
import org.carrel.port.Lease;
import org.carrel.port.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a session's owner in, and whom they let in: administrators are none of them by themselves, since what a user
/// does there is private. A service has no such owner; its app's audience is let in, and whoever isn't signed in where
/// the app says so.
/// Reads the present view; never waits.
final class SessionAccess implements Admission {
    private static final Logger log = LoggerFactory.getLogger(SessionAccess.class);

    private final Views views;
    private final AppCatalog appCatalog;
    private final Map<SessionId, SessionRuntime> sessionRuntimes;
    private final Map<KindId, KindDriver> kinds;
    private final InstantSource time;

    /// @param runtimes seen as they change
    SessionAccess(
            Views views,
            AppCatalog appCatalog,
            Map<SessionId, SessionRuntime> sessionRuntimes,
            Map<KindId, KindDriver> kinds,
            InstantSource time) {
        this.views = views;
        this.appCatalog = appCatalog;
        this.sessionRuntimes = sessionRuntimes;
        this.kinds = kinds;
        this.time = time;
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) {
        return views.current()
                .session(accessRequest.session())
                .filter(session -> mayEnter(session, accessRequest.by()))
                .filter(session -> understands(session, accessRequest.kind()))
                .map(session -> open(session, accessRequest.by()))
                .orElseGet(Verdict.Absent::new);
    }

    private boolean mayEnter(Session session, Principal by) {
        if (session.owner().equals(by.user()) || participant(session, by).isPresent()) return true;
        if (!session.owner().is(Role.SERVICE)) return false;
        Optional<App> app = appCatalog.find(session.app()).map(AppCatalog.Entry::app);
        Optional<Service> service = app.flatMap(App::service);
        if (service.isEmpty()) return false;
        if (service.get().anonymous()) return true;
        return by.user() instanceof UserId
                && by.may(Scope.USE)
                && app.get().audience().includes(by);
    }

    private Optional<Participant> participant(Session session, Principal by) {
        return session.sharing()
                .participant(by.user())
                .filter(it -> time.instant().isBefore(it.until()));
    }

    private Optional<ShareRole> role(Session session, Principal by) {
        return participant(session, by).map(Participant::role);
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

    private final class DeskLease implements Lease {
        private final SessionId id;
        private final Principal by;
        /// of a participant
        private final Optional<ShareRole> role;

        private final SessionRuntime sessionRuntime;
        private final AtomicInteger open = new AtomicInteger();
        private final AtomicBoolean closed = new AtomicBoolean();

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
            return !closed.get()
                    && views.current()
                            .session(id)
                            .filter(session -> mayEnter(session, by) && session.state() instanceof Ready)
                            .filter(session -> role(session, by).equals(role))
                            .isPresent();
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
