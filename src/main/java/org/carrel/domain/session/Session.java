package org.carrel.domain.session;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Job;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// One instance of an app, from its reservation to its end.
/// @param kind the app's kind when the session started, or `Job.KIND`. Later changes to the app have no effect
/// @param demand the resources that are reserved for the session on its node
/// @param since when the session was reserved
/// @param sharing the users who may use the session besides its owner
/// @param chosen the options with which the session was started
/// @param gpus the names of the GPUs that were assigned when the session started
/// @param account the owner's account. COMPAT(c597d6f5): Empty if the owner is not a user, or if an earlier Carrel
///     version started the session
/// @param publishedApp the GUID of the app, if a user published it. Another app can take over the app's address, but
///     never its GUID
/// @param release the release of the published app. COMPAT(c597d6f5): Empty if an earlier Carrel version started the
///     session
/// @param memoryKill the latest kill of one of the session's processes for lack of memory
/// @param sleep present while the session is asleep, and if it was stopped in its sleep
public record Session(
        SessionId id,
        SessionKey key,
        KindId kind,
        Resources demand,
        NodeName node,
        Instant since,
        SessionState state,
        Sharing sharing,
        Selection chosen,
        List<String> gpus,
        Optional<AccountId> account,
        Optional<String> publishedApp,
        Optional<String> release,
        Optional<MemoryKill> memoryKill,
        Optional<Sleep> sleep) {
    public Session {
        gpus = List.copyOf(gpus);
    }

    /// Creates a session that is awake and has not run out of memory.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state,
            Sharing sharing,
            Selection chosen,
            List<String> gpus,
            Optional<AccountId> account,
            Optional<String> publishedApp,
            Optional<String> release) {
        this(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                account,
                publishedApp,
                release,
                Optional.empty(),
                Optional.empty());
    }

    /// Creates a session without an account; see `boundTo`.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state,
            Sharing sharing,
            Selection chosen,
            List<String> gpus) {
        this(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Creates a session without sharing, selected options or GPUs.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state) {
        this(id, key, kind, demand, node, since, state, Sharing.NONE, Selection.NONE, List.of());
    }

    public Owner owner() {
        return key.owner();
    }

    public AppId app() {
        return key.app();
    }

    public Optional<Job> job() {
        return chosen.job();
    }

    public boolean isJob() {
        return job().isPresent();
    }

    /// Returns the other jobs that this job's request has started. A request that reaches both sides of a
    /// partition starts a job on each side (docs/adr/0122).
    public List<SessionId> duplicatesAmong(Stream<Session> candidates) {
        if (!isJob()) return List.of();
        return candidates
                .filter(it -> it.isJob() && it.key.equals(key) && !it.id.equals(id))
                .map(Session::id)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the status of a job that has ended by itself. A short job does so without ever being ready.
    public Optional<Integer> jobExitStatus() {
        return isJob() && state instanceof SessionState.Ended(End.Exited exited, var _)
                ? Optional.of(exited.status())
                : Optional.empty();
    }

    /// Returns whether a course started this session for its owner, who has not opened it.
    public boolean isUnopened() {
        return chosen.isEarlyStart();
    }

    /// Returns whether the session is warm or unopened. It holds nobody's work, so it gives way to any user.
    public boolean isUnclaimed() {
        return owner().is(Owner.Role.WARM) || isUnopened();
    }

    /// Returns this unclaimed session assigned to a user.
    public Session claimed(SessionKey by, Instant at, SessionState next) {
        return new Session(
                id,
                by,
                kind,
                demand,
                node,
                at,
                next,
                Sharing.NONE,
                chosen.withUnopenedUntil(Optional.empty()),
                gpus,
                Optional.empty(),
                publishedApp,
                release,
                memoryKill,
                sleep);
    }

    public Session withState(SessionState next) {
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                next,
                sharing,
                chosen,
                gpus,
                account,
                publishedApp,
                release,
                memoryKill,
                sleep);
    }

    public Session withSharing(Sharing next) {
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                next,
                chosen,
                gpus,
                account,
                publishedApp,
                release,
                memoryKill,
                sleep);
    }

    public Session withGpus(List<String> others) {
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                others,
                account,
                publishedApp,
                release,
                memoryKill,
                sleep);
    }

    public Session withMemoryKill(Optional<MemoryKill> kill) {
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                account,
                publishedApp,
                release,
                kill,
                sleep);
    }

    public Session withSleep(Optional<Sleep> next) {
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                account,
                publishedApp,
                release,
                memoryKill,
                next);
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
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                owner,
                publishedApp,
                release,
                memoryKill,
                sleep);
    }

    /// Records which published app the session runs, if any.
    public Session withPublishedApp(App app) {
        Optional<String> guid = app.launching().published().map(Published::guid);
        Optional<String> name = app.launching().published().map(Published::release);
        return new Session(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                account,
                guid,
                name,
                memoryKill,
                sleep);
    }
}
