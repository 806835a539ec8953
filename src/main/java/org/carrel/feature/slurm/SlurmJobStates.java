package org.carrel.feature.slurm;

import java.util.Optional;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Termination;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher.WorkloadStatus;

/// Translates the state of a job into the status of its session. Source: squeue(1), "Job state codes".
final class SlurmJobStates {
    private static final int KILLED = 128 + 9;

    private SlurmJobStates() {}

    /// Returns empty for a transitional or unknown state. For example, `COMPLETING` hides why the job ended.
    static Optional<WorkloadStatus> status(SlurmJobRow job) {
        return switch (job.state()) {
            case "PENDING", "REQUEUE_HOLD", "RESV_DEL_HOLD" -> Optional.of(pending(job));
            case "CONFIGURING" -> Optional.of(waiting(SlurmMessages.PREPARING));
            case "RUNNING", "SUSPENDED", "STOPPED" ->
                Optional.of(
                        job.reason().equals("Prolog") ? waiting(SlurmMessages.PREPARING) : new WorkloadStatus.Alive());
            default -> end(job.state(), job.exitStatus(), job.reason(), job.comment());
        };
    }

    /// A submit plugin may give a job several partitions. The reason then describes only the last one that Slurm tried.
    private static WorkloadStatus pending(SlurmJobRow job) {
        return SlurmMessages.permanentReason(job.reason())
                .filter(reason -> job.partitions().size() <= 1 || reason.equals(SlurmMessages.LAUNCH_FAILED))
                .map(SlurmJobStates::cannotStart)
                .orElseGet(() -> new WorkloadStatus.Waiting(
                        new QueueStatus(SlurmMessages.waitingReason(job.reason()), job.ahead(), job.start())));
    }

    static Optional<WorkloadStatus> end(String state, int exitStatus, String reason, String comment) {
        return switch (state) {
            case "COMPLETED" -> Optional.of(new WorkloadStatus.Exited(0));
            case "FAILED" -> Optional.of(failure(exitStatus, reason, comment));
            case "OUT_OF_MEMORY" -> terminated(Cause.MEMORY);
            case "TIMEOUT", "DEADLINE" -> terminated(Cause.TIME_LIMIT);
            case "NODE_FAIL", "BOOT_FAIL" -> terminated(Cause.NODE_LOST);
            case "PREEMPTED" -> terminated(Cause.EVICTION);
            case "CANCELLED" -> terminated(Cause.CANCELED);
            default -> Optional.empty();
        };
    }

    /// Reads a line of sacct, such as `CANCELLED by 1000|0:0`.
    static Optional<WorkloadStatus> endInHistory(String line) {
        return end(line.split("[ |]", 2)[0], SlurmJobRow.exitStatus(line.substring(line.indexOf('|') + 1)), "", "");
    }

    private static WorkloadStatus failure(int exitStatus, String reason, String comment) {
        // Older versions also report a killed script as a failed launch.
        if (exitStatus == KILLED) return new WorkloadStatus.Exited(exitStatus);
        // Newer versions report the error of a failed launch as if it were a signal.
        if (reason.equals("JobLaunchFailure") || reason.startsWith("RaisedSignal:53"))
            return cannotStart(SlurmMessages.LAUNCH_FAILED);
        return SlurmJobSetupFailure.explain(exitStatus, comment)
                .or(() -> SlurmMessages.permanentReason(reason))
                .map(SlurmJobStates::cannotStart)
                .orElse(new WorkloadStatus.Exited(exitStatus));
    }

    static WorkloadStatus waiting(Message reason) {
        return new WorkloadStatus.Waiting(QueueStatus.of(reason));
    }

    static WorkloadStatus cannotStart(Message reason) {
        return new WorkloadStatus.Terminated(new Termination(Cause.CANNOT_START, reason));
    }

    private static Optional<WorkloadStatus> terminated(Cause cause) {
        return Optional.of(new WorkloadStatus.Terminated(new Termination(cause, Message.EMPTY)));
    }
}
