package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.carrel.base.Threads;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.launch.LocalProcesses;
import org.carrel.session.agent.start.ReadinessWait;
import org.carrel.session.agent.start.SessionStartup;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AppSamples;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.stop.SessionShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the effects of the agent's decisions, each on its own virtual thread. Results are sent back to the event
/// loop. Closing the runner leaves workloads running.
final class EffectRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EffectRunner.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final AgentContext agentContext;
    private final AppSamples startTimes;
    private final SessionStartup start;
    private final ReadinessWait readiness;
    private final SessionShutdown stop;
    /// Runs short tasks. Shutdown lets these tasks finish, because their last step writes a session record.
    private final ExecutorService shortTasks = Executors.newVirtualThreadPerTaskExecutor();
    /// Runs tasks that may wait for a session's process or container. Shutdown interrupts these tasks, and the
    /// agent resumes them after Carrel restarts.
    private final ExecutorService longTasks = Executors.newVirtualThreadPerTaskExecutor();

    private volatile boolean closed;

    /// The two functions receive the executor for long tasks.
    EffectRunner(
            AgentContext agentContext,
            AppSamples startTimes,
            Function<ExecutorService, ReadinessWait> readiness,
            Function<ExecutorService, SessionStartup> startup) {
        this.agentContext = agentContext;
        this.startTimes = startTimes;
        this.start = startup.apply(longTasks);
        this.readiness = readiness.apply(longTasks);
        this.stop = new SessionShutdown(agentContext);
    }

    /// Executes the effect in the background. Never blocks.
    void execute(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Launch(var session, var app) ->
                run(shortTasks, session.id(), () -> start.launch(session, app));
            case NodeEffect.Claim(var session, var workload) ->
                run(longTasks, session.id(), () -> start.claim(session, workload));
            case NodeEffect.Probe(var session, var workload) ->
                run(longTasks, session.id(), () -> readiness.probe(session, workload));
            case NodeEffect.PersistReady(var session) -> run(shortTasks, session.id(), () -> recordReady(session));
            case NodeEffect.Stop(var session, var workload, var hard) ->
                run(longTasks, session.id(), () -> stop.stop(session, workload, hard));
            case NodeEffect.Clean(var session, var workload) ->
                run(shortTasks, session.id(), () -> stop.clean(session));
            case NodeEffect.Discard(var id, var workload) -> run(shortTasks, id, () -> stop.discard(id, workload));
            case NodeEffect.Forget(var id) -> run(longTasks, id, () -> stop.forget(id));
        }
    }

    @Override
    public void close() {
        closed = true;
        longTasks.shutdownNow();
        shortTasks.shutdown();
        try {
            if (!shortTasks.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("background tasks were still running at shutdown");
                shortTasks.shutdownNow();
            }
            longTasks.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void recordReady(Session session) {
        SessionRuntime sessionRuntime = agentContext.runtimes().get(session.id());
        if (sessionRuntime == null) return;
        var now = agentContext.now();
        sessionRuntime.recordInput(now);
        // The wait in an engine's queue says nothing about how long the app takes to start.
        Optional<Instant> leftQueue = sessionRuntime
                .observation()
                .launched()
                .filter(at -> at.isAfter(session.since()) && agentContext.runsOnEngine(session.id()));
        Duration took = Duration.between(leftQueue.orElse(session.since()), now);
        agentContext.updateRecord(sessionRuntime, known -> known.ready(now));
        log.info(
                "session ready session={} app={} owner={} took_ms={}",
                session.id(),
                session.app(),
                session.owner(),
                took.toMillis());
        if (session.purpose().isTypicalOfApp()
                && sessionRuntime.record().progress().warmSince().isEmpty())
            startTimes.add(session.app(), took.toMillis());
        if (session.state() instanceof Ready(var workload))
            agentContext.capability(workload.handle(), LocalProcesses.class).ifPresent(processes -> {
                try {
                    processes.onReady(workload.handle());
                } catch (IOException e) {
                    log.warn("could not raise session priority session={} cause={}", session.id(), e.toString());
                }
            });
    }

    private void run(ExecutorService threads, SessionId id, Threads.Work task) {
        try {
            threads.execute(Threads.untilInterrupted(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    if (!closed) log.error("background task failed session={}", id, e);
                }
            }));
        } catch (RejectedExecutionException e) {
            log.info("postponed a background task until Carrel is restarted session={}", id);
        }
    }
}
