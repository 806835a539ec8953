package org.carrel.session.agent.state;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.kind.JobPlan;

/// Explains why a workload ended when Carrel had not stopped it.
public record WorkloadEnds(AgentContext agentContext) {
    private static final Message KILLED_ON_ENGINE = Message.of(
            "engine.killed",
            "the process was killed (exit status 137), and the cluster gave no reason;" + " start the session again");
    private static final Message MISSING_ON_ENGINE =
            Message.of("engine.missing", "the session's pod or job does not exist; start the session again");

    /// Returns the end of a session that has not become ready, or empty if its workload has not ended.
    public Optional<End> beforeReady(SessionId id, WorkloadStatus status) {
        // A short job exits before Carrel has seen it run.
        boolean hasRun = status instanceof WorkloadStatus.Exited
                && agentContext
                        .recordOf(id)
                        .filter(record -> !record.purpose().servesApp())
                        .isPresent();
        return of(id, status, hasRun);
    }

    /// Returns the end of a session that was ready, or empty if its workload has not ended.
    public Optional<End> afterReady(SessionId id, WorkloadStatus status) {
        return of(id, status, true);
    }

    private Optional<End> of(SessionId id, WorkloadStatus status, boolean wasReady) {
        return switch (status) {
            case WorkloadStatus.Alive _, WorkloadStatus.Suspended _, WorkloadStatus.Waiting _ -> Optional.empty();
            case WorkloadStatus.Terminated(var termination) ->
                Optional.of(termination.toEnd(wasReady, wasReady ? List.of() : agentContext.lastLines(id)));
            case WorkloadStatus.Exited(var code) ->
                timeLimit(id)
                        .or(() -> outOfMemory(id, code, wasReady))
                        .or(() -> reportedExit(id, code, wasReady))
                        .or(() -> Optional.of(exited(id, code, wasReady)));
            case WorkloadStatus.Vanished _ ->
                outOfMemory(id, End.Exited.KILLED, wasReady).or(() -> Optional.of(vanished(id, wasReady)));
        };
    }

    /// A job's script also enforces the time limit. The status does not show that, because a program that
    /// handles the signal can exit with any status.
    private Optional<End> timeLimit(SessionId id) {
        return agentContext
                .recordOf(id)
                .flatMap(record -> record.purpose()
                        .asJob()
                        .filter(job ->
                                !agentContext.now().isBefore(record.since().plus(job.timeLimit()))))
                .filter(_ -> JobPlan.reportsTimeLimit(agentContext.lastLines(id)))
                .map(job -> End.Idle.because(job.timeLimitMessage()));
    }

    /// Any status but 0 qualifies, because a program may exit with an error when its child is killed.
    private Optional<End> outOfMemory(SessionId id, int status, boolean wasReady) {
        return new MemoryKills(agentContext)
                .causeOfEnd(id)
                .filter(_ -> status != 0)
                .map(kill -> wasReady
                        ? new End.Exited(status, agentContext.lastLines(id), kill.message())
                        : failed(id, kill.message()));
    }

    private Optional<End> reportedExit(SessionId id, int status, boolean wasReady) {
        return agentContext
                .recordOf(id)
                .flatMap(record -> Optional.ofNullable(agentContext.kinds().get(record.kind())))
                .flatMap(driver -> driver.exitCause(agentContext.lastLines(id)))
                .map(cause -> wasReady ? new End.Exited(status, agentContext.lastLines(id), cause) : failed(id, cause));
    }

    private End exited(SessionId id, int status, boolean wasReady) {
        // An engine reports a lack of memory explicitly, and it also kills processes for other reasons.
        if (status == End.Exited.KILLED && agentContext.runsOnEngine(id))
            return wasReady ? End.Lost.explainedBy(KILLED_ON_ENGINE) : failed(id, KILLED_ON_ENGINE);
        return wasReady
                ? new End.Exited(status, agentContext.lastLines(id))
                : failed(
                        id,
                        status == End.Exited.KILLED
                                ? beforeReady(End.Exited.how(status))
                                : Message.of(
                                        "end.exited-early",
                                        "the process exited with status {status} before the app was ready",
                                        status));
    }

    private End vanished(SessionId id, boolean wasReady) {
        if (agentContext.runsOnEngine(id))
            return wasReady ? End.Lost.explainedBy(MISSING_ON_ENGINE) : failed(id, MISSING_ON_ENGINE);
        return wasReady
                ? End.Lost.because(Message.of("end.disappeared", "the session's process disappeared unexpectedly"))
                : failed(id, beforeReady(Message.of("launch.disappeared", "the process disappeared")));
    }

    private static Message beforeReady(Message what) {
        return Message.of("end.before-ready", "{what} before the app was ready", what);
    }

    private End failed(SessionId id, Message cause) {
        return new End.Failed(cause, agentContext.lastLines(id));
    }
}
