package org.carrel.session.agent;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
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
import org.carrel.base.http.Header;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.Served;

/// What must be known of a session to find it, serve it and stop it after any restart. Whatever its app says later, it
/// is served by what stands here.
/// @param endpoint     where it listens, or will
/// @param inject       headers the gateway sets on every request; may be secret
/// @param signOn       where its server asks for proof of its user
/// @param startTimeout from launch to the first true answer
/// @param handle       from the moment it was launched
/// @param readyAt      when it first answered
/// @param end          why it is being stopped, or ended
/// @param endedAt      when it was known to be gone
/// @param warmSince    when it was begun, where it waited for its user and has one now; `since` is then when that was
/// @param directory    its app's, as it was when it began
/// @param chosen       as in `Session`, `gpus`, `account`, `publishedApp` and `release`
record SessionRecord(
        SessionId id,
        SessionKey key,
        KindId kind,
        Resources demand,
        NodeName node,
        Instant since,
        Endpoint endpoint,
        Secret secret,
        List<Header> inject,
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
        inject = List.copyOf(inject);
    }

    SessionRecord launched(Handle launched) {
        return with(Optional.of(launched), readyAt, end, endedAt);
    }

    SessionRecord ready(Instant at) {
        return with(handle, Optional.of(at), end, endedAt);
    }

    SessionRecord stopping(End because) {
        return with(handle, readyAt, Optional.of(because), endedAt);
    }

    SessionRecord ended(End how, Instant at) {
        return with(handle, readyAt, Optional.of(how), Optional.of(at));
    }

    /// Records the owner's account, unless the record already has one.
    SessionRecord boundTo(Optional<AccountId> owner) {
        return account.isPresent() || owner.isEmpty() ? this : with(handle, readyAt, end, endedAt, owner);
    }

    /// A warm one has its user.
    SessionRecord claimed(Session by) {
        return new SessionRecord(
                id,
                by.key(),
                kind,
                demand,
                node,
                by.since(),
                endpoint,
                secret,
                inject,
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
                chosen,
                gpus,
                by.account(),
                publishedApp,
                release);
    }

    /// Of a seat in this one, from `claimed` on its user's.
    /// @param as by which the seat is found
    SessionRecord seat(SessionId seat, Resources share, Handle as) {
        return new SessionRecord(
                seat,
                key,
                kind,
                share,
                node,
                begun(),
                endpoint,
                secret,
                inject,
                probe,
                signOn,
                idle,
                startTimeout,
                Optional.of(as),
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

    /// When its workload was begun.
    Instant begun() {
        return warmSince.orElse(since);
    }

    Served served() {
        return new Served(endpoint, secret, signOn);
    }

    private SessionRecord with(
            Optional<Handle> nextHandle, Optional<Instant> ready, Optional<End> nextEnd, Optional<Instant> ended) {
        return with(nextHandle, ready, nextEnd, ended, account);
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
                node,
                since,
                endpoint,
                secret,
                inject,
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

    Session in(org.carrel.domain.session.SessionState state) {
        return new Session(
                id, key, kind, demand, node, since, state, Sharing.NONE, chosen, gpus, account, publishedApp, release);
    }
}
