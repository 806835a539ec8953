package org.carrel.launch.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.base.yaml.Quantities;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Termination;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher.WorkloadStatus;

/// Decides a session's status from its record and from the engine's last answer. Neither a lost connection nor an
/// unreachable engine is a reason to end a session.
final class EngineStatusRules {
    /// After a restart, a session gets this long to dial before its queue timeout applies. It may have started
    /// meanwhile.
    static final Duration RESTART_GRACE = Duration.ofSeconds(30);
    /// A signal usually comes from the engine, which may need one polling interval to report its reason.
    static final Duration SIGNAL_REASON_TIMEOUT = Duration.ofSeconds(15);
    /// An app may also exit by itself because one of its processes was killed.
    static final Duration EXIT_REASON_TIMEOUT = Duration.ofSeconds(4);
    static final Duration DIAL_TIMEOUT = Duration.ofSeconds(10);
    static final int SIGNAL_STATUS_BASE = 128;

    private final Duration queueTimeout;
    private final Instant graceEnd;
    private Optional<Instant> runningSince = Optional.empty();
    private Optional<Instant> reasonDeadline = Optional.empty();
    private boolean isStopping;

    EngineStatusRules(Duration queueTimeout, Instant graceEnd) {
        this.queueTimeout = queueTimeout;
        this.graceEnd = graceEnd;
    }

    static boolean isEnd(WorkloadStatus status) {
        return switch (status) {
            case WorkloadStatus.Alive _, WorkloadStatus.Suspended _, WorkloadStatus.Waiting _ -> false;
            case WorkloadStatus.Exited _, WorkloadStatus.Vanished _, WorkloadStatus.Terminated _ -> true;
        };
    }

    /// Records that Carrel is stopping the session, so that its exit needs no explanation.
    synchronized void onStop() {
        isStopping = true;
    }

    synchronized boolean isStopping() {
        return isStopping;
    }

    synchronized void onExit(int status, boolean wasTerminated, Instant now) {
        if (reasonDeadline.isEmpty())
            reasonDeadline = Optional.of(now.plus(
                    wasTerminated || status > SIGNAL_STATUS_BASE ? SIGNAL_REASON_TIMEOUT : EXIT_REASON_TIMEOUT));
    }

    synchronized WorkloadStatus decide(EngineRecord record, Optional<WorkloadStatus> fromEngine, Instant now) {
        Integer exitStatus = record.exitStatus();
        // A job's command may exit with a status that the engine uses for a failed start.
        if (exitStatus != null
                && record.isJob()
                && fromEngine.orElse(null) instanceof WorkloadStatus.Terminated(var end)
                && end.cause() == Termination.Cause.CANNOT_START) return new WorkloadStatus.Exited(exitStatus);
        if (fromEngine.filter(EngineStatusRules::isEnd).isPresent()) return fromEngine.get();
        if (exitStatus != null && (isStopping || !now.isBefore(reasonDeadline.orElse(graceEnd))))
            return new WorkloadStatus.Exited(exitStatus);
        if (record.stage() != EngineRecord.Stage.SUBMITTED) return new WorkloadStatus.Alive();

        if (runningSince.isEmpty() && fromEngine.orElse(null) instanceof WorkloadStatus.Alive)
            runningSince = Optional.of(now);
        if (runningSince.isPresent()) return new WorkloadStatus.Alive();
        QueueStatus queue = fromEngine.orElse(null) instanceof WorkloadStatus.Waiting(var known)
                ? known
                : QueueStatus.of(Message.of("engine.no-response", "Waiting for the cluster to respond."));
        if (now.isBefore(graceEnd) || now.isBefore(record.intent().submittedAt().plus(queueTimeout)))
            return new WorkloadStatus.Waiting(queue);
        return new WorkloadStatus.Terminated(new Termination(
                Termination.Cause.CANNOT_START,
                Message.of(
                                "engine.queue-timeout",
                                "the session was still waiting after {time}",
                                Quantities.format(queueTimeout))
                        .then(queue.reason())));
    }

    /// Returns whether the pod or job has run for a while without connecting.
    synchronized boolean isDialOverdue(EngineRecord record, Instant now) {
        return record.stage() == EngineRecord.Stage.SUBMITTED
                && runningSince
                        .filter(since -> !now.isBefore(since.plus(DIAL_TIMEOUT)))
                        .isPresent();
    }
}
