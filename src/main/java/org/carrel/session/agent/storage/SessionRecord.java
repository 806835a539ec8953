package org.carrel.session.agent.storage;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.RunningSession;
import org.carrel.session.kind.KindDriver.Secret;

/// The stored data with which a restarted Carrel finds, serves and stops a session. Later changes to the app's settings
/// do not affect this record.
///
/// The first six components have the same meaning as in `Session`.
public record SessionRecord(
        SessionId id,
        SessionKey key,
        SessionSpec spec,
        NodeName node,
        Instant since,
        Optional<AccountId> account,
        Connection connection,
        AppSettings settings,
        Progress progress) {
    /// How Carrel reaches the session.
    /// @param endpoint the address on which the session listens or will listen
    /// @param injectedHeaders the headers that the gateway adds to every request; they may contain secrets
    /// @param signOn how Carrel signs the user in to the app, if the app requires authentication
    public record Connection(
            Endpoint endpoint, Secret secret, List<Header> injectedHeaders, Probe probe, Optional<SignOn> signOn) {
        public Connection {
            injectedHeaders = List.copyOf(injectedHeaders);
        }

        private Connection withSignOn(SignOn reported) {
            return new Connection(endpoint, secret, injectedHeaders, probe, Optional.of(reported));
        }
    }

    /// The app's settings at the time when the session started.
    /// @param startTimeout the maximum time from launch until the readiness check succeeds
    public record AppSettings(
            Guarantees guarantees, IdlePolicy idle, Duration startTimeout, Optional<String> directory) {
        public static AppSettings of(App app) {
            return new AppSettings(app.guarantees(), app.timeouts().idle(), app.startTimeout(), app.directory());
        }
    }

    /// @param handle identifies the session's process or container; empty before the launch, except on an engine
    /// @param readyAt the time at which the readiness check first succeeded
    /// @param end the reason why the session is being stopped or has ended
    /// @param endedAt the time at which Carrel noticed that the session had ended
    /// @param warmSince for a warm session that was assigned to a user, the original start time. `since` is
    ///     then the time of the assignment
    public record Progress(
            Optional<Handle> handle,
            Optional<Instant> readyAt,
            Optional<End> end,
            Optional<Instant> endedAt,
            Optional<Instant> warmSince) {
        private static final Progress NONE =
                new Progress(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Returns the record of a session that has not been launched.
    public static SessionRecord of(Session it, Connection connection, AppSettings settings) {
        return new SessionRecord(
                it.id(), it.key(), it.spec(), it.node(), it.since(), it.account(), connection, settings, Progress.NONE);
    }

    public Purpose purpose() {
        return spec.purpose();
    }

    public KindId kind() {
        return spec.kind();
    }

    public Optional<Handle> handle() {
        return progress.handle();
    }

    public boolean isUnopened() {
        return purpose() instanceof Purpose.Early;
    }

    public SessionRecord launched(Handle launched) {
        return with(Optional.of(launched), progress.readyAt, progress.end, progress.endedAt);
    }

    public SessionRecord ready(Instant at) {
        return with(handle(), Optional.of(at), progress.end, progress.endedAt);
    }

    public SessionRecord stopping(End reason) {
        return progress.end.isPresent()
                ? this
                : with(handle(), progress.readyAt, Optional.of(reason), progress.endedAt);
    }

    public SessionRecord ended(End how, Instant at) {
        return with(handle(), progress.readyAt, Optional.of(how), Optional.of(at));
    }

    /// Returns a copy with the owner's account ID. If this record already has an account ID, returns it unchanged.
    public SessionRecord boundTo(Optional<AccountId> owner) {
        if (account.isPresent() || owner.isEmpty()) return this;
        return new SessionRecord(id, key, spec, node, since, owner, connection, settings, progress);
    }

    public SessionRecord withSignOn(SignOn signOn) {
        return new SessionRecord(
                id, key, spec, node, since, account, connection.withSignOn(signOn), settings, progress);
    }

    /// Returns the record of this warm session after a user has claimed it.
    public SessionRecord claimed(Session by) {
        SessionSpec claimed = spec.withPurpose(by.purpose());
        Progress next = new Progress(handle(), Optional.empty(), progress.end, progress.endedAt, Optional.of(since));
        return new SessionRecord(id, by.key(), claimed, node, by.since(), by.account(), connection, settings, next);
    }

    /// Returns the record for a new seat in this shared session. Call `claimed` on the result to assign the seat to
    /// its user.
    /// @param seatHandle the handle that identifies the seat
    public SessionRecord seat(SessionId seat, Resources share, Handle seatHandle) {
        SessionSpec ofSeat = spec.withDemand(share);
        return new SessionRecord(seat, key, ofSeat, node, startedAt(), account, connection, settings, Progress.NONE)
                .launched(seatHandle);
    }

    /// Returns the time at which the session's workload was started.
    public Instant startedAt() {
        return progress.warmSince.orElse(since);
    }

    public RunningSession served() {
        return new RunningSession(connection.endpoint, connection.secret, connection.signOn);
    }

    public Session toSession(SessionState state) {
        return new Session(id, key, spec, node, since, state, Sharing.NONE, account);
    }

    private SessionRecord with(
            Optional<Handle> handle, Optional<Instant> readyAt, Optional<End> end, Optional<Instant> endedAt) {
        Progress next = new Progress(handle, readyAt, end, endedAt, progress.warmSince);
        return new SessionRecord(id, key, spec, node, since, account, connection, settings, next);
    }
}
