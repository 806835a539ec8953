package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what the node decided, each effect on a virtual thread of its own; what comes of it returns to the
/// mailbox. Closing leaves workloads running.
final class EffectRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EffectRunner.class);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final AgentParts agentParts;
    private final StartTimes usual;
    private final SessionStart start;
    private final SessionStop stop;
    /// short ones, let finish at the end: their last act is to write a record
    private final ExecutorService brief = Executors.newVirtualThreadPerTaskExecutor();
    /// those that may wait for a workload, broken off at the end: the next agent takes them up again
    private final ExecutorService patient = Executors.newVirtualThreadPerTaskExecutor();

    private volatile boolean closed;

    EffectRunner(
            AgentParts agentParts,
            Views views,
            AppCatalog appCatalog,
            StartTimes usual,
            ParentKeeper parentKeeper,
            GpuVariables gpus) {
        this.agentParts = agentParts;
        this.usual = usual;
        this.start = new SessionStart(agentParts, views, appCatalog, patient, parentKeeper, gpus);
        this.stop = new SessionStop(agentParts);
    }

    /// Never blocks.
    void carryOut(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Launch(var session, var app) -> run(brief, session.id(), () -> start.launch(session, app));
            case NodeEffect.Claim(var session, var workload) ->
                run(patient, session.id(), () -> start.claim(session, workload));
            case NodeEffect.Probe(var session, var workload) ->
                run(patient, session.id(), () -> start.probe(session, workload));
            case NodeEffect.Keep(var session) -> run(brief, session.id(), () -> keep(session));
            case NodeEffect.Stop(var session, var workload, var hard) ->
                run(patient, session.id(), () -> stop.stop(session, workload, hard));
            case NodeEffect.Clean(var session, var workload) -> run(brief, session.id(), () -> stop.clean(session));
            case NodeEffect.Discard(var id, var workload) -> run(brief, id, () -> stop.discard(id, workload));
            case NodeEffect.Forget(var id) -> run(patient, id, () -> stop.forget(id));
        }
    }

    @Override
    public void close() {
        closed = true;
        patient.shutdownNow();
        brief.shutdown();
        try {
            if (!brief.awaitTermination(CLOSE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("background tasks were still running at shutdown");
                brief.shutdownNow();
            }
            patient.awaitTermination(CLOSE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keep(Session session) {
        SessionRuntime sessionRuntime = agentParts.runtimes().get(session.id());
        if (sessionRuntime == null) return;
        var now = agentParts.time().instant();
        sessionRuntime.used(now);
        Duration took = Duration.between(session.since(), now);
        agentParts.keep(sessionRuntime, known -> known.ready(now));
        log.info(
                "session ready session={} app={} owner={} took_ms={}",
                session.id(),
                session.app(),
                session.owner(),
                took.toMillis());
        if (!session.owner().is(Role.ITSELF)
                && sessionRuntime.record().warmSince().isEmpty()) usual.took(session.app(), took);
        if (session.state() instanceof Ready(var workload))
            agentParts.launcher(workload.handle()).ifPresent(launcher -> {
                try {
                    launcher.settled(workload.handle());
                } catch (IOException e) {
                    log.warn("could not raise session priority session={} cause={}", session.id(), e.toString());
                }
            });
    }

    @FunctionalInterface
    private interface Task {
        void run() throws InterruptedException;
    }

    private void run(ExecutorService threads, SessionId id, Task task) {
        try {
            threads.execute(() -> {
                try {
                    task.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (RuntimeException e) {
                    if (!closed) log.error("background task failed session={}", id, e);
                }
            });
        } catch (RejectedExecutionException e) {
            log.info("postponed a background task until Carrel is restarted session={}", id);
        }
    }
}
