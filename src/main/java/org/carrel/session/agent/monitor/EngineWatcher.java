package org.carrel.session.agent.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.domain.idle.TimeLimit;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;

/// Follows what only a session on an engine has: a wait in the engine's queue, a connection to this node, and a time
/// limit.
public record EngineWatcher(AgentContext agentContext, EngineWorkloads engine, Handle handle, SessionRuntime runtime) {
    /// The launcher answers from memory, so polling causes no requests to the engine.
    private static final Duration QUEUE_POLL_INTERVAL = Duration.ofMillis(100);
    /// How long a warm session may be disconnected before it is replaced.
    public static final Duration WARM_RECONNECT_TIMEOUT = Duration.ofMinutes(2);

    private static final End WARM_DISCONNECTED = End.Lost.because(Message.plain("the warm session did not reconnect"));

    /// Returns empty if the session does not run on an engine. For a seat, returns the seat's shared session.
    public static Optional<EngineWatcher> of(AgentContext agentContext, SessionId id, Workload workload) {
        Optional<SessionRuntime> runtime =
                agentContext.runtimeOf(Seats.sharedSessionOf(workload).orElse(id));
        Optional<Handle> handle = runtime.flatMap(it -> it.record().handle());
        return handle.flatMap(it -> agentContext.capability(it, EngineWorkloads.class))
                .map(engine -> new EngineWatcher(agentContext, engine, handle.orElseThrow(), runtime.orElseThrow()));
    }

    /// Reports the queue status until the workload runs, ends or is no longer wanted.
    public void awaitTurn(BooleanSupplier isWanted) throws InterruptedException {
        SessionId id = runtime.record().id();
        Optional<QueueStatus> reported = Optional.empty();
        while (isWanted.getAsBoolean()) {
            WorkloadStatus status = agentContext.inspect(handle);
            if (status instanceof WorkloadStatus.Alive) {
                runtime.recordLaunch(agentContext.now());
                agentContext.send(new NodeEvent.Queued(id, Optional.empty()));
            }
            if (!(status instanceof WorkloadStatus.Waiting(var queue))) return;
            if (!reported.equals(Optional.of(queue))) {
                reported = Optional.of(queue);
                runtime.recordQueued();
                agentContext.send(new NodeEvent.Queued(id, reported));
            }
            Thread.sleep(QUEUE_POLL_INTERVAL);
        }
    }

    public boolean isConnected() {
        return engine.isConnected(handle);
    }

    Optional<TimeLimit> timeLimit() {
        return runtime.record()
                .progress()
                .readyAt()
                .flatMap(ready -> engine.timeLimit(handle).map(end -> new TimeLimit(ready, end)));
    }

    /// Stops a ready session shortly before its time limit, and keeps new users away from a disconnected one.
    void check(Session session) throws InterruptedException {
        Instant now = agentContext.now();
        if (timeLimit().filter(limit -> !now.isBefore(limit.stopsAt())).isPresent()) {
            End end = new Termination(Termination.Cause.TIME_LIMIT, Message.EMPTY).toEnd(true, List.of());
            agentContext.send(new NodeEvent.Stop(session.id(), end));
        }
        if (!session.owner().is(Role.WARM) && !session.owner().is(Role.SHARED)) return;
        boolean isConnected = isConnected();
        agentContext.send(new NodeEvent.Connected(session.id(), isConnected));
        if (runtime.recordConnection(isConnected, now).compareTo(WARM_RECONNECT_TIMEOUT) > 0)
            agentContext.send(new NodeEvent.Retire(session.id(), WARM_DISCONNECTED));
    }
}
