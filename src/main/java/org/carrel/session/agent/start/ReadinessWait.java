package org.carrel.session.agent.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.http.Header;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.LocalProcesses.Listener;
import org.carrel.session.agent.monitor.EngineWatcher;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Backend;
import org.carrel.session.kind.KindDriver.Probe;

/// Probes a launched session until it is ready. Each call blocks, and runs on its own virtual thread.
public record ReadinessWait(
        AgentContext agentContext, Views views, ExecutorService threads, AgentContext.Failpoint failpoint) {
    static final Duration MIN_PAUSE = Duration.ofMillis(2);
    static final Duration MAX_PAUSE = Duration.ofMillis(250);
    /// The pause between readiness probes is the time already waited, divided by this number. Polling therefore
    /// adds only a small fraction to a session's startup time.
    private static final int PAUSE_DIVISOR = 64;

    private static final Duration LIVENESS_CHECK_INTERVAL = Duration.ofMillis(100);
    /// The timeout for one readiness probe. The timeout is long, because an app may accept a connection and then
    /// compute before it responds. If the app exits, the probe ends early.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    /// If a readiness probe's timeout is shorter than this, a missing response proves nothing. The app may simply
    /// not have had enough time.
    private static final Duration MIN_CONCLUSIVE_TIMEOUT = Duration.ofSeconds(1);

    private static final Message NOT_LISTENING_MESSAGE =
            Message.of("probe.not-listening", "the app is not listening for connections");
    private static final Message NOT_CONNECTED_MESSAGE = Message.of(
                    "engine.not-connected", "the session did not connect to Carrel")
            .then(Message.of("engine.check-address", "ask an administrator to check the setting inside.address"));
    private static final Set<String> NOT_LISTENING_ERRORS = Set.of("Connection refused", "No such file or directory");

    /// Probes the session until the readiness check succeeds, the process ends, or the deadline passes. On an engine,
    /// the start timeout begins when the workload runs.
    public void probe(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        Optional<EngineWatcher> onEngine = EngineWatcher.of(agentContext, id, workload);
        if (onEngine.isEmpty()) {
            probeUntil(session.state() instanceof Starting starting ? starting.deadline() : Instant.MIN, id, workload);
            return;
        }
        Duration timeout = agentContext.runtime(id).record().settings().startTimeout();
        do onEngine.get().awaitTurn(() -> views.current().isStarting(id));
        while (!probeUntil(agentContext.now().plus(timeout), id, workload));
    }

    /// @return false if the workload is back in an engine's queue, and true if nothing is left to do
    private boolean probeUntil(Instant deadline, SessionId id, Workload workload) throws InterruptedException {
        SessionRecord record = agentContext.runtime(id).record();
        long startNanos = System.nanoTime();
        Message last = Message.of("probe.no-response", "the app did not respond");
        while (views.current().isStarting(id)) {
            WorkloadStatus life = agentContext.inspect(workload.handle());
            if (life instanceof WorkloadStatus.Waiting) return false;
            Optional<End> end = agentContext.ends().beforeReady(id, life);
            if (end.isPresent()) {
                agentContext.send(new NodeEvent.Gone(id, end.get()));
                return true;
            }
            ProbeResult attempt = record.purpose().servesApp()
                    ? probeOnce(workload, record, probeTimeout(deadline))
                    : new ProbeResult.Success();
            // The user's own startup code may take any time, and only a running session lets the user change it.
            boolean isSlow = attempt instanceof ProbeResult.BackendStarting
                    && agentContext
                            .now()
                            .plus(record.settings().startTimeout().dividedBy(3))
                            .isAfter(deadline);
            if (attempt instanceof ProbeResult.Success || isSlow) {
                failpoint.at("answered");
                agentContext.send(new NodeEvent.ProbeSucceeded(id));
                return true;
            }
            if (attempt instanceof ProbeResult.Refused(var reason)) {
                agentContext.send(new NodeEvent.ProbeFailed(id, new End.Failed(reason, agentContext.lastLines(id))));
                return true;
            }
            if (attempt instanceof ProbeResult.NotReady(var reason)) last = reason;
            // A probe that the deadline cut short is inconclusive, so report the result of the previous probe.
            if (!agentContext.now().isBefore(deadline)) {
                Message cause = last.mapFirst(why -> Message.of(
                        "end.not-ready-because",
                        "the app was not ready within {time}: {why}",
                        record.settings().startTimeout().toSeconds() + " s",
                        why));
                agentContext.send(new NodeEvent.ProbeFailed(id, new End.Failed(cause, agentContext.lastLines(id))));
                return true;
            }
            awaitNextProbe(workload.endpoint(), startNanos);
        }
        return true;
    }

    /// Waits until the next readiness probe is due.
    ///
    /// An app creates its Unix socket late in its startup. Until then, this method only polls for the socket file,
    /// which is much cheaper than probing. It stops polling after `LIVENESS_CHECK_INTERVAL`, so that the caller can
    /// check whether the process has exited.
    private static void awaitNextProbe(Endpoint endpoint, long startNanos) throws InterruptedException {
        long latest = System.nanoTime() + LIVENESS_CHECK_INTERVAL.toNanos();
        do Thread.sleep(pause(Duration.ofNanos(System.nanoTime() - startNanos)));
        while (endpoint instanceof Endpoint.Unix(var socket)
                && !Files.exists(Path.of(socket))
                && System.nanoTime() - latest < 0);
    }

    /// Returns the pause between two readiness probes. The pause grows with the time already waited. Short early
    /// pauses detect a fast app promptly, and longer later pauses put less load on a slow app.
    static Duration pause(Duration waited) {
        Duration part = waited.dividedBy(PAUSE_DIVISOR);
        if (part.compareTo(MIN_PAUSE) < 0) return MIN_PAUSE;
        return part.compareTo(MAX_PAUSE) < 0 ? part : MAX_PAUSE;
    }

    private sealed interface ProbeResult {
        record Success() implements ProbeResult {}

        /// The app's server responds, but the process behind it is still starting.
        record BackendStarting() implements ProbeResult {}

        record NotReady(Message reason) implements ProbeResult {}

        /// The app rejected the session, and retrying will not help.
        record Refused(Message reason) implements ProbeResult {}

        record Inconclusive() implements ProbeResult {}
    }

    private Duration probeTimeout(Instant deadline) {
        Duration left = Duration.between(agentContext.now(), deadline);
        return left.compareTo(PROBE_TIMEOUT) < 0 ? left : PROBE_TIMEOUT;
    }

    private ProbeResult probeOnce(Workload workload, SessionRecord record, Duration timeout)
            throws InterruptedException {
        if (EngineWatcher.of(agentContext, record.id(), workload)
                .filter(it -> !it.isConnected())
                .isPresent()) return new ProbeResult.NotReady(NOT_CONNECTED_MESSAGE);
        if (!(workload.endpoint() instanceof Endpoint.Tcp port)) return probeWithTimeout(workload, record, timeout);
        try {
            return switch (listener(workload.handle(), port)) {
                case WORKLOAD -> probeWithTimeout(workload, record, timeout);
                case NOBODY -> new ProbeResult.NotReady(NOT_LISTENING_MESSAGE);
                case STRANGER ->
                    new ProbeResult.NotReady(
                            Message.of("probe.port-in-use", "port {port} is in use by another process", port.port()));
            };
        } catch (IOException e) {
            return new ProbeResult.NotReady(Message.plain(
                    "could not determine which process is using port " + port.port() + ": " + e.getMessage()));
        }
    }

    private ProbeResult probeWithTimeout(Workload workload, SessionRecord record, Duration timeout)
            throws InterruptedException {
        Future<ProbeResult> asked = threads.submit(() -> {
            SessionRecord current = withReportedSignOn(agentContext.runtime(record.id()));
            return sendProbe(workload, current, agentContext.injectedHeaders(current));
        });
        long deadlineNanos = timeout.toNanos() + System.nanoTime();
        try {
            while (true) {
                try {
                    return asked.get(LIVENESS_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    boolean alive = isRunning(agentContext.inspect(workload.handle()));
                    if (!alive || !views.current().isStarting(record.id()))
                        return new ProbeResult.NotReady(
                                Message.of("probe.stopped", "the app stopped during the readiness check"));
                    if (System.nanoTime() <= deadlineNanos) continue;
                    if (timeout.compareTo(MIN_CONCLUSIVE_TIMEOUT) < 0) return new ProbeResult.Inconclusive();
                    return new ProbeResult.NotReady(Message.of(
                            "probe.timeout",
                            "the app accepted a connection but did not respond within {time}",
                            timeout.toSeconds() + " s"));
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            Message reason = cause instanceof IOException ? Message.from(cause) : Message.plain(String.valueOf(cause));
            return new ProbeResult.NotReady(
                    NOT_LISTENING_ERRORS.contains(reason.text()) ? NOT_LISTENING_MESSAGE : reason);
        } finally {
            asked.cancel(true);
        }
    }

    private static boolean isRunning(WorkloadStatus life) {
        return life instanceof WorkloadStatus.Alive || life instanceof WorkloadStatus.Suspended;
    }

    /// Stores the account that the session reports, so that signing in never has to wait for another machine.
    private SessionRecord withReportedSignOn(SessionRuntime runtime) throws IOException {
        SessionRecord record = runtime.record();
        KindDriver driver = agentContext.kinds().get(record.kind());
        if (driver != null && record.connection().signOn().isEmpty())
            driver.reportedSignOn(agentContext.stateFiles(record))
                    .ifPresent(signOn -> agentContext.updateRecord(runtime, known -> known.withSignOn(signOn)));
        return runtime.record();
    }

    private ProbeResult sendProbe(Workload workload, SessionRecord record, List<Header> inject) throws IOException {
        return switch (record.connection().probe()) {
            case Probe.None _ -> new ProbeResult.Success();
            case Probe.Get(var path, var from, var to) -> {
                int status = ReadinessProbe.requestStatus("GET", workload.endpoint(), path, inject);
                KindDriver driver = agentContext.kinds().get(record.kind());
                Optional<String> refusal = driver == null ? Optional.empty() : driver.refusal(record.served(), inject);
                if (refusal.isPresent()) yield new ProbeResult.Refused(Message.plain(refusal.get()));
                yield status >= from && status <= to
                        ? startBackend(workload.handle(), record, inject)
                        : new ProbeResult.NotReady(
                                Message.of("probe.status", "the app responded with HTTP status {status}", status));
            }
            case Probe.Greeting(var expectedPrefix, var bytes) ->
                ReadinessProbe.readGreeting(workload.endpoint(), bytes).startsWith(expectedPrefix)
                        ? new ProbeResult.Success()
                        : new ProbeResult.NotReady(
                                Message.plain("the app's first message did not start with " + expectedPrefix));
        };
    }

    private ProbeResult startBackend(Handle handle, SessionRecord record, List<Header> inject) throws IOException {
        // An attached server starts another process for each request that it gives up on, so it gets no more requests.
        if (agentContext.isAttached(handle)
                && agentContext.suspensions().isSuspendingKind(record.kind())
                && agentContext.inspect(handle) instanceof WorkloadStatus.Alive)
            return agentContext.activity(handle).isPresent()
                    ? new ProbeResult.Success()
                    : new ProbeResult.BackendStarting();
        KindDriver driver = agentContext.kinds().get(record.kind());
        if (driver == null) return new ProbeResult.Success();
        return switch (driver.startBackend(record.served(), inject, agentContext.stateFiles(record))) {
            case Backend.Started _ -> new ProbeResult.Success();
            case Backend.Starting _ -> new ProbeResult.BackendStarting();
            case Backend.Failed(var reason) -> new ProbeResult.Refused(reason);
        };
    }

    /// Determines which process listens on the port. Another process may have bound the port first, and that
    /// process must never receive the session's traffic.
    private Listener listener(Handle handle, Endpoint.Tcp port) throws IOException {
        var processes = agentContext.capability(handle, LocalProcesses.class);
        return processes.isPresent() ? processes.get().listener(handle, port) : Listener.STRANGER;
    }
}
