package org.carrel.session.agent;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.ServiceStatus.State;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.session.End;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.session.StartResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs one replica of a service on this node: installs the service, starts the replica, and restarts the replica when
/// it ends. One thread advances the state, while other threads may read the status.
final class ServiceReplicaRunner {
    private static final Logger log = LoggerFactory.getLogger(ServiceReplicaRunner.class);

    /// The node operations that a replica needs.
    interface Node {
        StartResult start(SessionKey key) throws InterruptedException;

        boolean isInstalled(App app);

        void markInstalled(App app, String digest) throws IOException;

        ServiceInstallation install(App app);
    }

    private final SessionKey key;
    private final AppId id;
    private final Node node;
    private volatile Optional<Session> live;
    private volatile Optional<ServiceInstallation> installation = Optional.empty();
    /// True if the installation failed and must be retried.
    private boolean installAgain;
    private volatile int failures;
    private volatile String failureReason = "";
    private long readySince;
    private long notBefore = System.nanoTime();

    /// @param session the replica's newest session. It provides the initial status, which other threads may read
    ///     before the first call to `step`
    ServiceReplicaRunner(SessionKey key, Optional<Session> session, Node node) {
        this.live = session.filter(it -> it.state().isLive());
        this.key = key;
        this.id = key.app();
        this.node = node;
    }

    /// Checks the replica's state and takes the next action.
    /// @param session the replica's live session or, if there is none, the most recently ended session
    void step(Optional<Session> session, Optional<AppCatalog.Entry> entry) throws InterruptedException {
        Optional<Session> before = live;
        live = session.filter(it -> it.state().isLive());
        if (live.isPresent()) {
            onRunning(live.get());
            return;
        }
        if (before.isPresent()) onEnded(session);
        if (installation.filter(it -> !it.isFinished()).isPresent() || System.nanoTime() - notBefore < 0) return;
        Optional<String> problem = findProblem(entry);
        if (problem.isPresent()) onFailure(problem.get());
        else start(entry.orElseThrow().app());
    }

    private void onRunning(Session session) {
        if (!(session.state() instanceof SessionState.Ready)) {
            readySince = 0;
            return;
        }
        if (readySince == 0) readySince = System.nanoTime();
        if (failures > 0 && System.nanoTime() - readySince > RestartBackoff.RESET_AFTER.toNanos()) failures = 0;
    }

    private void onEnded(Optional<Session> session) {
        readySince = 0;
        Optional<End> end = session.map(Session::state)
                .filter(SessionState.Ended.class::isInstance)
                .map(state -> ((SessionState.Ended) state).end());
        Level level = end.filter(End.Stopped.class::isInstance).isPresent() ? Level.INFO : Level.WARN;
        scheduleRetry(end.map(ServiceReplicaRunner::describe).orElse("the replica stopped"), level);
    }

    private static String describe(End end) {
        List<String> lines = EndParts.of(end).lastLines();
        return end.sentence() + (lines.isEmpty() ? "" : ": " + lines.getLast());
    }

    private static Optional<String> findProblem(Optional<AppCatalog.Entry> entry) {
        if (entry.isEmpty()) return Optional.of("the app no longer exists on this node");
        if (entry.get().app().service().isEmpty()) return Optional.of("the app is no longer a service");
        return entry.get().problem().map(Message::text);
    }

    private void start(App app) throws InterruptedException {
        if (!isInstalled(app)) return;
        switch (node.start(key)) {
            case StartResult.Granted(var session) -> live = Optional.of(session);
            case StartResult.Existing(var session) -> live = Optional.of(session);
            case StartResult.Full(var shortage, var later) -> onFailure(shortage.text());
            case StartResult.Limited limited ->
                throw new IllegalStateException(
                        "the agent unexpectedly reported that a quota was exceeded: " + limited);
            case StartResult.Draining() -> scheduleRetry("the node is being drained", Level.INFO);
            case StartResult.Impossible(var cause) -> onFailure(cause.text());
            case StartResult.Waiting waiting ->
                throw new IllegalStateException(
                        "the agent unexpectedly put the start request in the waiting queue: " + waiting);
        }
    }

    /// Returns whether the service is installed, and advances the installation if it is not. One call starts the
    /// install command. After the command has succeeded, a later call records the service as installed.
    private boolean isInstalled(App app) {
        List<String> command = app.service().orElseThrow().install();
        if (command.isEmpty() || node.isInstalled(app)) return true;
        Optional<ServiceInstallation> done =
                installation.filter(it -> it.command().equals(command));
        if (done.isEmpty() || installAgain) {
            installAgain = false;
            log.info("installing service app={} command={}", id, command);
            installation = Optional.of(node.install(app));
            return false;
        }
        Optional<String> failure = done.get().failure();
        if (failure.isPresent()) {
            onFailure(failure.get());
            installAgain = true; // The retry happens after the backoff delay.
            return false;
        }
        try {
            node.markInstalled(app, ServiceInstallation.digest(command));
            return true;
        } catch (IOException | IllegalArgumentException unwritten) {
            onFailure("could not record that the service is installed: " + unwritten.getMessage());
            return false;
        }
    }

    private void onFailure(String cause) {
        scheduleRetry(cause, Level.WARN);
    }

    /// @param level the log level, which is INFO if the replica was stopped on purpose
    private void scheduleRetry(String cause, Level level) {
        // Set the reason first, so that a thread that sees the failure also sees the reason.
        failureReason = cause;
        failures++;
        var pause = RestartBackoff.delay(failures);
        notBefore = System.nanoTime() + pause.toNanos();
        log.atLevel(level)
                .log(
                        "service is not running app={} failures={} retry_in_ms={} cause=\"{}\"",
                        id,
                        failures,
                        pause.toMillis(),
                        cause);
    }

    /// Stops any running installation. Called when the replica is no longer wanted on this node.
    void close() {
        installation.ifPresent(ServiceInstallation::stop);
    }

    ServiceStatus status(long from) {
        ServiceInstallation.Output output =
                installation.map(it -> it.outputSince(from)).orElse(new ServiceInstallation.Output(List.of(), from));
        Optional<Session> session = live;
        return new ServiceStatus(
                state(session), failureReason, session.map(Session::id), output.lines(), output.next());
    }

    private State state(Optional<Session> session) {
        if (session.isPresent())
            return session.get().state() instanceof SessionState.Ready ? State.READY : State.STARTING;
        if (installation.filter(it -> !it.isFinished()).isPresent()) return State.INSTALLING;
        return failures > 0 ? State.FAILED : State.STARTING;
    }
}
