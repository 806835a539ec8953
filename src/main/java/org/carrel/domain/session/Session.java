package org.carrel.domain.session;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// One instance of an app, from its reservation to its end.
/// @param since when the session was reserved
/// @param sharing the users who may use the session besides its owner
/// @param account the owner's account. COMPAT(c597d6f5): Empty if the owner is not a user, or if an earlier Carrel
///     version started the session
/// @param memoryKill the latest kill of one of the session's processes for lack of memory
/// @param sleep present while the session is asleep, and if it was stopped in its sleep
public record Session(
        SessionId id,
        SessionKey key,
        SessionSpec spec,
        NodeName node,
        Instant since,
        SessionState state,
        Sharing sharing,
        Optional<AccountId> account,
        Optional<MemoryKill> memoryKill,
        Optional<Sleep> sleep) {
    /// Creates a session that is awake and has not run out of memory.
    public Session(
            SessionId id,
            SessionKey key,
            SessionSpec spec,
            NodeName node,
            Instant since,
            SessionState state,
            Sharing sharing,
            Optional<AccountId> account) {
        this(id, key, spec, node, since, state, sharing, account, Optional.empty(), Optional.empty());
    }

    /// Creates a session without sharing, selected options, GPUs or an account.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state) {
        this(
                id,
                key,
                SessionSpec.of(Purpose.of(key), kind, demand, Selection.NONE),
                node,
                since,
                state,
                Sharing.NONE,
                Optional.empty());
    }

    public Purpose purpose() {
        return spec.purpose();
    }

    public KindId kind() {
        return spec.kind();
    }

    public Resources demand() {
        return spec.demand();
    }

    public Optional<String> publishedApp() {
        return spec.publishedApp();
    }

    public Owner owner() {
        return key.owner();
    }

    public AppId app() {
        return key.app();
    }

    public Optional<Job> job() {
        return purpose().asJob();
    }

    /// Returns the other jobs that this job's request has started. A request that reaches both sides of a
    /// partition starts a job on each side (docs/adr/0122).
    public List<SessionId> duplicatesAmong(Stream<Session> candidates) {
        if (!purpose().runsAtMostOnce()) return List.of();
        return candidates
                .filter(it -> it.purpose().runsAtMostOnce() && it.key.equals(key) && !it.id.equals(id))
                .map(Session::id)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the status of a job that has ended by itself. A short job does so without ever being ready.
    public Optional<Integer> jobExitStatus() {
        return job().isPresent() && state instanceof SessionState.Ended(End.Exited exited, var _)
                ? Optional.of(exited.status())
                : Optional.empty();
    }

    /// Returns whether a course started this session for its owner, who has not opened it.
    public boolean isUnopened() {
        return purpose() instanceof Purpose.Early;
    }

    public boolean isUnclaimed() {
        return purpose().isUnclaimed();
    }

    /// Returns this unclaimed session assigned to a user.
    public Session claimed(SessionKey by, Instant at, SessionState next) {
        SessionSpec claimed = spec.withPurpose(Purpose.of(by));
        return new Session(id, by, claimed, node, at, next, Sharing.NONE, Optional.empty(), memoryKill, sleep);
    }

    public Session withState(SessionState next) {
        return new Session(id, key, spec, node, since, next, sharing, account, memoryKill, sleep);
    }

    public Session withSharing(Sharing next) {
        return new Session(id, key, spec, node, since, state, next, account, memoryKill, sleep);
    }

    public Session withSpec(SessionSpec other) {
        return new Session(id, key, other, node, since, state, sharing, account, memoryKill, sleep);
    }

    public Session withGpus(List<String> others) {
        return withSpec(spec.withGpus(others));
    }

    public Session withMemoryKill(Optional<MemoryKill> kill) {
        return new Session(id, key, spec, node, since, state, sharing, account, kill, sleep);
    }

    public Session withSleep(Optional<Sleep> next) {
        return new Session(id, key, spec, node, since, state, sharing, account, memoryKill, next);
    }

    /// Returns whether a user who joins the session now could read its owner's personal secrets.
    public boolean exposesSecrets() {
        return state instanceof SessionState.Ready ready && ready.workload().hasSecrets();
    }

    public boolean isAsleep() {
        return sleep.isPresent() && state instanceof SessionState.Ready;
    }

    /// See `Sleep.isExpendable`.
    public boolean isExpendable() {
        return isAsleep() && sleep.orElseThrow().isExpendable();
    }

    /// Records the owner's account, unless the session already has one.
    public Session boundTo(Optional<AccountId> owner) {
        if (account.isPresent() || owner.isEmpty()) return this;
        return new Session(id, key, spec, node, since, state, sharing, owner, memoryKill, sleep);
    }

    /// Records which published app the session runs, if any.
    public Session withPublishedApp(App app) {
        return withSpec(spec.withPublishedApp(app));
    }
}
