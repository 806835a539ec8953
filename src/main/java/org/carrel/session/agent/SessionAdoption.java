package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.state.Sleeper;
import org.carrel.session.agent.storage.LastUseFile;
import org.carrel.session.agent.storage.MemoryKillFile;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.agent.storage.SharingFile;
import org.carrel.session.agent.storage.SleepFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reconnects to existing sessions each time the agent starts. This class reads the session journal, and scans for
/// processes and containers that are marked as Carrel sessions. It then checks the actual state of each one. A stored
/// record alone never causes Carrel to kill a process or container.
final class SessionAdoption {
    private static final Logger log = LoggerFactory.getLogger(SessionAdoption.class);
    private static final Duration RESUMED_STOP_TIMEOUT = Duration.ofSeconds(60);

    private static final End JOB_INTERRUPTED = End.Lost.because(Message.of(
            "end.job-interrupted",
            "Carrel stopped while it was launching the job; check the log to see whether the job ran"));

    private final AgentContext agentContext;
    private final UserStatuses users;
    private final Instant now;
    private final Map<SessionId, Handle> orphans = new HashMap<>();

    SessionAdoption(AgentContext agentContext, UserStatuses users) {
        this.agentContext = agentContext;
        this.users = users;
        this.now = agentContext.now();
    }

    List<Adopted> adopt() throws IOException {
        Map<SessionId, Handle> found = scan();
        SessionJournal.Contents contents = agentContext.journal().read();
        List<Adopted> adopted = new ArrayList<>();
        Set<SessionId> known = new HashSet<>();
        for (SessionRecord record : contents.records()) {
            known.add(record.id());
            adopted.add(adopt(record, Optional.ofNullable(found.get(record.id()))));
        }
        found.forEach((id, handle) -> {
            if (known.contains(id)
                    || agentContext.launchers().stream().anyMatch(it -> BackgroundWorkloads.isResumable(it, id)))
                return;
            orphans.put(id, handle);
            log.warn(
                    "found a running process or container that belongs to no known session; Carrel did"
                            + " not stop it session={} handle={} next=\"inspect it, then stop it manually\"",
                    id,
                    handle);
        });
        for (SessionId id : contents.unreadable())
            if (!found.containsKey(id))
                log.warn(
                        "a session has an unreadable record, and its process or container was not found session={}",
                        id);
        for (SessionId id : contents.unwritten()) if (!found.containsKey(id)) deleteRecord(id);
        return adopted;
    }

    private void deleteRecord(SessionId id) {
        try {
            agentContext.journal().delete(id);
            log.info("removed the record of a session that never started session={}", id);
        } catch (IOException e) {
            log.warn(
                    "could not remove the record of a session that never started session={} cause={}",
                    id,
                    e.toString());
        }
    }

    /// Returns the workloads that have no session record. The result is available after `adopt` has run.
    Map<SessionId, Handle> orphans() {
        return orphans;
    }

    private Map<SessionId, Handle> scan() throws IOException {
        Map<SessionId, Handle> found = new HashMap<>();
        for (Launcher launcher : agentContext.launchers())
            for (Launcher.Found one : launcher.scan()) found.put(one.id(), one.handle());
        return found;
    }

    private Adopted adopt(SessionRecord stored, Optional<Handle> scanned) {
        SessionRecord found =
                stored.handle().isEmpty() && scanned.isPresent() ? stored.launched(scanned.get()) : stored;
        // COMPAT(c597d6f5): Earlier versions recorded only the owner's name.
        SessionRecord record = found.boundTo(users.accountOf(found.key().owner()));
        SessionRuntime sessionRuntime = new SessionRuntime(
                record, now, LastUseFile.read(agentContext.journal().directory(record.id())));
        MemoryKillFile.read(agentContext.journal().directory(record.id())).ifPresent(sessionRuntime.memory()::restore);
        agentContext.runtimes().put(record.id(), sessionRuntime);
        if (record != stored) agentContext.updateRecord(sessionRuntime, known -> known);
        SessionState state = recoverState(record);
        if (state.queue().isPresent()) sessionRuntime.recordQueued();
        if (record.progress().endedAt().isEmpty())
            log.info(
                    "session adopted session={} app={} owner={} state={}",
                    record.id(),
                    record.key().app(),
                    record.key().owner(),
                    state.word());
        return new Adopted(
                record.toSession(state)
                        .withSharing(loadSharing(record.id()))
                        .withSleep(restoreSleep(sessionRuntime))
                        .withMemoryKill(sessionRuntime.memory().lastKill()),
                record.settings().startTimeout());
    }

    private Optional<Sleep> restoreSleep(SessionRuntime runtime) {
        Optional<Instant> since =
                SleepFile.read(agentContext.journal().directory(runtime.record().id()));
        runtime.recordSleeper(since.map(it -> new Sleeper(agentContext, runtime, it, runtime.lastInput())));
        return since.map(Sleep::startingAt);
    }

    private Sharing loadSharing(SessionId id) {
        Path directory = agentContext.journal().directory(id);
        Sharing stored = SharingFile.read(directory);
        Sharing bound = stored.boundTo(users::accountOf);
        try {
            if (!bound.equals(stored)) SharingFile.write(directory, bound);
        } catch (IOException e) {
            log.warn(
                    "could not save the account IDs of a session's participants session={} cause={}", id, e.toString());
        }
        return bound;
    }

    private SessionState recoverState(SessionRecord record) {
        if (record.progress().endedAt().isPresent())
            return new Ended(
                    record.progress().end().orElse(End.Lost.because(Message.of("end.unknown", "the cause is unknown"))),
                    record.progress().endedAt().get());
        Optional<Handle> handle = record.handle();
        if (handle.isEmpty() && record.purpose().runsAtMostOnce())
            return agentContext.queuedJobs().contains(record)
                    ? new SessionState.Reserved(now.plus(agentContext.settings().reservationTimeout()), 0)
                    : endedState(record, JOB_INTERRUPTED);
        if (handle.isEmpty())
            return endedState(
                    record,
                    new End.Failed(
                            Message.of(
                                    "end.interrupted",
                                    "Carrel stopped while the session was starting; start the session again"),
                            List.of()));
        WorkloadStatus status = agentContext.inspect(handle.get());
        if (status instanceof WorkloadStatus.Vanished && !agentContext.runsOnEngine(record.id()))
            return endedState(
                    record,
                    new End.Lost(Message.of(
                            "end.rebooted",
                            "lost: the session's process was gone after Carrel restarted; the server may"
                                    + " have rebooted")));
        Optional<End> end = record.progress().readyAt().isPresent()
                ? agentContext.ends().afterReady(record.id(), status)
                : agentContext.ends().beforeReady(record.id(), status);
        if (end.isPresent()) return endedState(record, end.get());
        return runningState(
                record,
                agentContext.workload(
                        record.id(), handle.get(), record.connection().endpoint()),
                status);
    }

    private SessionState runningState(SessionRecord record, Workload workload, WorkloadStatus status) {
        if (record.progress().end().isPresent())
            return new Draining(
                    workload,
                    now.plus(RESUMED_STOP_TIMEOUT),
                    record.progress().end().get());
        if (record.progress().readyAt().isPresent()) return new Ready(workload);
        Starting starting = new Starting(now.plus(record.settings().startTimeout()), Optional.of(workload));
        return status instanceof WorkloadStatus.Waiting(var queue) ? starting.withQueue(Optional.of(queue)) : starting;
    }

    private Ended endedState(SessionRecord record, End otherwise) {
        return new Ended(
                record.progress()
                        .end()
                        .map(reason -> agentContext.suspensions().withResult(reason, record, false))
                        .orElse(otherwise),
                now);
    }
}
