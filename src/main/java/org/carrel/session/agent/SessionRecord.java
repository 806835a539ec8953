package org.carrel.session.agent;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.RunningSession;
import org.carrel.session.kind.KindDriver.Secret;

/// The stored data with which a restarted Carrel finds, serves and stops a session. Later changes to the app's settings
/// do not affect this record.
///
/// The components from `chosen` onward have the same meaning as in `Session`.
/// @param endpoint the address on which the session listens or will listen
/// @param injectedHeaders the headers that the gateway adds to every request; they may contain secrets
/// @param signOn how Carrel signs the user in to the app, if the app requires authentication
/// @param startTimeout the maximum time from launch until the readiness check succeeds
/// @param handle identifies the session's process or container; empty before the launch, except on an engine
/// @param readyAt the time at which the readiness check first succeeded
/// @param end the reason why the session is being stopped or has ended
/// @param endedAt the time at which Carrel noticed that the session had ended
/// @param warmSince for a warm session that was assigned to a user, the original start time. `since` is then the time
///     of the assignment
/// @param directory the app's directory at the time the session started
record SessionRecord(
        SessionId id,
        SessionKey key,
        KindId kind,
        Resources demand,
        Guarantees guarantees,
        NodeName node,
        Instant since,
        Endpoint endpoint,
        Secret secret,
        List<Header> injectedHeaders,
        Probe probe,
        Optional<SignOn> signOn,
        IdlePolicy idle,
        Duration startTimeout,
        Optional<Handle> handle,
        Optional<Instant> readyAt,
        Optional<End> end,
        Optional<Instant> endedAt,
        Optional<Instant> warmSince,
        Optional<String> directory,
        Selection chosen,
        List<String> gpus,
        Optional<AccountId> account,
        Optional<String> publishedApp,
        Optional<String> release) {
    SessionRecord {
        gpus = List.copyOf(gpus);
        injectedHeaders = List.copyOf(injectedHeaders);
    }

    SessionRecord launched(Handle launched) {
        return with(Optional.of(launched), readyAt, end, endedAt, account);
    }

    SessionRecord ready(Instant at) {
        return with(handle, Optional.of(at), end, endedAt, account);
    }

    SessionRecord stopping(End reason) {
        return end.isPresent() ? this : with(handle, readyAt, Optional.of(reason), endedAt, account);
    }

    SessionRecord ended(End how, Instant at) {
        return with(handle, readyAt, Optional.of(how), Optional.of(at), account);
    }

    /// Returns a copy with the owner's account ID. If this record already has an account ID, returns it unchanged.
    SessionRecord boundTo(Optional<AccountId> owner) {
        return account.isPresent() || owner.isEmpty() ? this : with(handle, readyAt, end, endedAt, owner);
    }

    SessionRecord withSignOn(SignOn reported) {
        return new SessionRecord(
                id,
                key,
                kind,
                demand,
                guarantees,
                node,
                since,
                endpoint,
                secret,
                injectedHeaders,
                probe,
                Optional.of(reported),
                idle,
                startTimeout,
                handle,
                readyAt,
                end,
                endedAt,
                warmSince,
                directory,
                chosen,
                gpus,
                account,
                publishedApp,
                release);
    }

    /// Returns the record of this warm session after a user has claimed it.
    SessionRecord claimed(Session by) {
        return new SessionRecord(
                id,
                by.key(),
                kind,
                demand,
                guarantees,
                node,
                by.since(),
                endpoint,
                secret,
                injectedHeaders,
                probe,
                signOn,
                idle,
                startTimeout,
                handle,
                Optional.empty(),
                end,
                endedAt,
                Optional.of(since),
                directory,
                chosen.withUnopenedUntil(Optional.empty()),
                gpus,
                by.account(),
                publishedApp,
                release);
    }

    /// Returns the record for a new seat in this shared session. Call `claimed` on the result to assign the seat to
    /// its user.
    /// @param seatHandle the handle that identifies the seat
    SessionRecord seat(SessionId seat, Resources share, Handle seatHandle) {
        return new SessionRecord(
                seat,
                key,
                kind,
                share,
                guarantees,
                node,
                startedAt(),
                endpoint,
                secret,
                injectedHeaders,
                probe,
                signOn,
                idle,
                startTimeout,
                Optional.of(seatHandle),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                directory,
                chosen,
                gpus,
                account,
                publishedApp,
                release);
    }

    /// Returns the time at which the session's workload was started.
    Instant startedAt() {
        return warmSince.orElse(since);
    }

    boolean isJob() {
        return chosen.job().isPresent();
    }

    RunningSession served() {
        return new RunningSession(endpoint, secret, signOn);
    }

    private SessionRecord with(
            Optional<Handle> nextHandle,
            Optional<Instant> ready,
            Optional<End> nextEnd,
            Optional<Instant> ended,
            Optional<AccountId> owner) {
        return new SessionRecord(
                id,
                key,
                kind,
                demand,
                guarantees,
                node,
                since,
                endpoint,
                secret,
                injectedHeaders,
                probe,
                signOn,
                idle,
                startTimeout,
                nextHandle,
                ready,
                nextEnd,
                ended,
                warmSince,
                directory,
                chosen,
                gpus,
                owner,
                publishedApp,
                release);
    }

    Session toSession(org.carrel.domain.session.SessionState state) {
        return new Session(
                id, key, kind, demand, node, since, state, Sharing.NONE, chosen, gpus, account, publishedApp, release);
    }
}
