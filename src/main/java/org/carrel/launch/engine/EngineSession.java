package org.carrel.launch.engine;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.carrel.base.Threads;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One session on an engine, with its record, its log and its connections.
final class EngineSession {
    private static final Logger log = LoggerFactory.getLogger(EngineSession.class);
    /// How long a signal waits for a session that is redialing, so that the app can still stop gracefully.
    private static final Duration REDIAL_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_EXIT_STATUS = 255;

    /// What all sessions of a launcher share.
    record Context(Engine engine, EngineStore store, EngineLauncherSettings settings, InstantSource time) {}

    private final SessionId id;
    private final Context context;
    private final EngineStatusRules rules;
    private final EngineLog output;
    private final StreamPool streams = new StreamPool();
    private final ForwardingSocket socket;
    private final InsideRequests requests;
    private volatile EngineRecord record;
    private volatile Optional<ControlConnection> control = Optional.empty();
    private volatile boolean isUnsaved;
    private boolean isClosed;

    /// @param grace how long the session may take to dial before any timeout applies
    EngineSession(SessionId id, EngineRecord record, Duration grace, Context context) {
        this.id = id;
        this.record = record;
        this.context = context;
        rules = new EngineStatusRules(
                context.engine.queueTimeout(), context.time.instant().plus(grace));
        output = new EngineLog(
                id,
                record.isJob() ? context.engine::jobOutput : context.engine::output,
                context.store.directory(id),
                context.settings.logBytes());
        socket = new ForwardingSocket(
                context.settings.socket(id), streams, record.intent().maxStreams(), output::onStreamEnded);
        requests = new InsideRequests(id, () -> control);
        if (record.stage() == EngineRecord.Stage.REMOVED || record.isForgotten()) output.markFinal();
    }

    EngineRecord record() {
        return record;
    }

    EngineLog output() {
        return output;
    }

    StreamPool streams() {
        return streams;
    }

    ForwardingSocket socket() {
        return socket;
    }

    InsideRequests requests() {
        return requests;
    }

    boolean isConnected() {
        return control.filter(ControlConnection::isOpen).isPresent() && !record.hasEnded();
    }

    WorkloadStatus status() {
        if (record.hasEnded()) return record.end();
        Instant now = context.time.instant();
        WorkloadStatus status =
                rules.decide(record, record.isJob() ? context.engine.jobStatus(id) : context.engine.status(id), now);
        if (EngineStatusRules.isEnd(status)) {
            end(status);
            return record.end();
        }
        if (rules.isDialOverdue(record, now)) reportMissingDial();
        return status;
    }

    /// Carrel sends signals only to stop a session. If the signal cannot be delivered, the session therefore ends at
    /// once, and the engine stops the app when the pod or job is removed.
    void signal(Signal signal) throws IOException {
        if (record.hasEnded()) return;
        rules.onStop();
        if (record.exitStatus() != null) return;
        try {
            deliver(signal);
            if (signal != Signal.KILL) return;
        } catch (IOException e) {
            if (record.exitStatus() != null) return;
            if (Thread.currentThread().isInterrupted() || (signal != Signal.KILL && isConnected())) throw e;
        }
        end(new WorkloadStatus.Exited(EngineStatusRules.SIGNAL_STATUS_BASE + number(signal)));
    }

    /// Repeats the signal once if the connection is lost, because the signal may be the app's only chance to save.
    private void deliver(Signal signal) throws IOException {
        Threads.runUntilInterrupted(this::awaitRedial);
        try {
            requests.signal(signal);
        } catch (EOFException _) {
            if (record.exitStatus() != null) return;
            Threads.runUntilInterrupted(this::awaitRedial);
            requests.signal(signal);
        }
    }

    /// Ends the session for its user. If the app still runs, `carrel inside` redials and learns that it is disowned.
    synchronized void end(WorkloadStatus status) {
        update(it -> it.ended(status));
        streams.close();
        control.ifPresent(ControlConnection::close);
    }

    /// Changes the record. A change that cannot be saved still applies, so that a full disk does not prevent a stop.
    synchronized void update(UnaryOperator<EngineRecord> change) {
        EngineRecord changed = change.apply(record);
        if (changed.equals(record)) return;
        save(changed);
        record = changed;
    }

    /// Without this retry, an outdated record could bring an ended session back after a restart.
    void retryFailedSave() {
        if (!isUnsaved) return;
        synchronized (this) {
            save(record);
        }
    }

    private void save(EngineRecord changed) {
        try {
            if (!isClosed) context.store.write(id, changed);
            isUnsaved = false;
        } catch (IOException e) {
            if (!isUnsaved)
                log.warn(
                        "could not write the record of a pod or job; Carrel keeps trying session={} cause={}",
                        id,
                        e.toString());
            isUnsaved = true;
        }
    }

    /// Serves an authenticated control connection until it fails or a newer one replaces it.
    void serveControl(FrameSocket accepted) throws IOException {
        ControlConnection connection = attach(accepted);
        try (connection) {
            context.engine.onConnectionChange(id, true);
            requests.sendPendingFiles();
            while (true) {
                InsideFrame frame = connection.read();
                switch (frame.type()) {
                    case LISTENING -> listen();
                    case LOG -> output.received().append(frame.number(), frame.data());
                    case EXIT -> {
                        onExit(frame.number(), Boolean.parseBoolean(frame.field(0)));
                        connection.send(InsideFrame.of(Type.EXIT_RECORDED));
                    }
                    default -> {}
                }
            }
        } catch (SocketTimeoutException e) {
            // The machine is unreachable. Its streams would hang for minutes, and pages would not notice.
            socket.closeStreams();
            throw e;
        } finally {
            if (detach(connection)) context.engine.onConnectionChange(id, false);
        }
    }

    void listen() {
        try {
            socket.listen();
        } catch (IOException e) {
            if (output.setHint(Optional.of("carrel: could not create the session's socket: " + e.getMessage())))
                log.warn("could not create a session's socket session={} cause={}", id, e.toString());
        }
    }

    /// Releases the session's files and its control connection. Open streams continue.
    synchronized void close() {
        isClosed = true;
        socket.stopListening();
        output.received().close();
        streams.close();
        control.ifPresent(ControlConnection::close);
    }

    private synchronized ControlConnection attach(FrameSocket accepted) throws IOException {
        if (isClosed || record.hasEnded()) throw new IOException("the session is closed");
        control.ifPresent(ControlConnection::close);
        update(EngineRecord::started);
        output.setHint(Optional.empty());
        control = Optional.of(new ControlConnection(accepted, output.received().size()));
        streams.setControl(control);
        notifyAll();
        return control.get();
    }

    private synchronized boolean detach(ControlConnection connection) {
        if (!control.equals(Optional.of(connection))) return false;
        control = Optional.empty();
        streams.setControl(control);
        return !isClosed;
    }

    private synchronized void awaitRedial() throws InterruptedException {
        long deadline = System.nanoTime() + REDIAL_TIMEOUT.toNanos();
        while (!isConnected() && record.stage() == EngineRecord.Stage.STARTED && deadline - System.nanoTime() > 0)
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }

    private void onExit(long reported, boolean wasTerminated) {
        // Only the engine knows how a sidecar's app has ended. That does not matter if Carrel has stopped the app.
        if (reported == InsideFrame.UNKNOWN_STATUS && !rules.isStopping()) return;
        int status = Math.clamp(reported, 0, MAX_EXIT_STATUS);
        rules.onExit(status, wasTerminated, context.time.instant());
        update(it -> it.exited(status));
    }

    private void reportMissingDial() {
        String address = context.settings.host() + ":" + context.settings.port();
        String hint =
                "carrel: the session is running but has not connected to Carrel. Check that the cluster's machines can reach "
                        + address + ", or change inside.address";
        if (output.setHint(Optional.of(hint)))
            log.warn(
                    "a session is running but has not connected; check inside.address session={} address={}",
                    id,
                    address);
    }

    private static int number(Signal signal) {
        return switch (signal) {
            case INT -> 2;
            case KILL -> 9;
            case USR1 -> 10;
            case USR2 -> 12;
            case TERM -> 15;
            case STOP -> 19;
        };
    }
}
