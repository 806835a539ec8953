package org.carrel.feature.slurm;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.protocol.SlurmRunner;

/// What Carrel knows about one session's job. This class is thread-safe and does no I/O.
final class TrackedSlurmJob {
    /// How often to check a connected job. Only its time limit can change unnoticed.
    static final Duration QUIET_INTERVAL = Duration.ofMinutes(2);
    /// A command that outlived the previous Carrel process can submit the job for this long.
    static final Duration SUBMIT_WINDOW = SlurmRunner.TIMEOUT.plusSeconds(15);

    /// Whether Slurm has the job.
    enum Existence {
        /// The job has not been seen, but may still appear.
        UNKNOWN,
        EXISTS,
        ENDED
    }

    final SessionId id;
    final UserId user;
    final Instant submittedAt;
    private final SlurmSettings settings;

    private Existence existence = Existence.UNKNOWN;
    private Optional<WorkloadStatus> status = Optional.empty();
    private Optional<SlurmJobRow> row = Optional.empty();
    private Optional<String> submitError = Optional.empty();
    private boolean isConnected;
    /// A list that was requested before this time does not show that the job is missing.
    private Instant expectedFrom = Instant.MAX;
    private Optional<Instant> missingSince = Optional.empty();
    private Instant changedAt = Instant.EPOCH;
    private Instant checkedAt = Instant.EPOCH;

    TrackedSlurmJob(SessionId id, UserId user, Instant submittedAt, SlurmSettings settings) {
        this.id = id;
        this.user = user;
        this.submittedAt = submittedAt;
        this.settings = settings;
    }

    synchronized void onAccepted(Instant now) {
        if (existence == Existence.UNKNOWN) {
            existence = Existence.EXISTS;
            report(SlurmJobStates.waiting(SlurmMessages.SUBMITTED));
        }
        expectedFrom = now;
        changedAt = now;
    }

    /// A refusal is an ordinary end rather than a `LaunchException`, which asks the user to call an administrator.
    synchronized void onRefused(Message reason) {
        report(SlurmJobStates.cannotStart(reason));
        existence = Existence.ENDED;
    }

    /// @param sbatchEnd the time after which sbatch can no longer be running
    synchronized void onAnswerLost(String error, Instant now, Instant sbatchEnd) {
        if (existence == Existence.UNKNOWN) report(SlurmJobStates.waiting(SlurmMessages.UNANSWERED));
        submitError = Optional.of(error);
        expectedFrom = sbatchEnd;
        changedAt = now;
    }

    synchronized void onResumed(Instant now) {
        expectedFrom = submittedAt.plus(SUBMIT_WINDOW);
        changedAt = now;
    }

    synchronized void onConnectionChange(boolean connected, Instant now) {
        isConnected = connected;
        changedAt = now;
        if (connected && existence == Existence.UNKNOWN) existence = Existence.EXISTS;
    }

    synchronized void onListed(SlurmJobRow listed) {
        row = Optional.of(listed);
        missingSince = Optional.empty();
        existence = listed.hasEnded() ? Existence.ENDED : Existence.EXISTS;
        SlurmJobStates.status(listed).ifPresent(this::report);
    }

    /// Records that the owner's own list lacks the job, and returns whether the job is certainly gone. A controller
    /// that resumes may answer squeue before it handles an older submission, so an unseen job must be missing
    /// twice.
    synchronized boolean onMissing(Instant requestedAt, Instant answeredAt) {
        if (isConnected || requestedAt.isBefore(expectedFrom)) return false;
        if (existence == Existence.EXISTS) return true;
        if (missingSince.isEmpty()) missingSince = Optional.of(answeredAt);
        return !requestedAt.isBefore(missingSince.get().plus(settings.pollInterval()));
    }

    /// @param end the end according to the accounting database
    synchronized void onGone(Optional<WorkloadStatus> end) {
        Optional<WorkloadStatus> neverCreated = submitError
                .filter(_ -> existence == Existence.UNKNOWN)
                .map(error -> SlurmJobStates.cannotStart(SlurmMessages.withDetail(SlurmMessages.NOT_ACCEPTED, error)));
        report(end.or(() -> neverCreated).orElse(new WorkloadStatus.Vanished()));
        existence = Existence.ENDED;
    }

    synchronized void onUnanswered() {
        missingSince = Optional.empty();
        if (status.orElse(null) instanceof WorkloadStatus.Waiting)
            report(SlurmJobStates.waiting(SlurmMessages.UNANSWERED));
    }

    synchronized void onChecked(Instant requestedAt) {
        checkedAt = requestedAt;
    }

    /// An end is final.
    private void report(WorkloadStatus next) {
        if (status.isEmpty()
                || status.get() instanceof WorkloadStatus.Waiting
                || status.get() instanceof WorkloadStatus.Alive) status = Optional.of(next);
    }

    /// After a change, the interval doubles until it reaches the setting, so that users learn the reason quickly.
    synchronized Instant nextCheck() {
        if (existence == Existence.ENDED || expectedFrom.equals(Instant.MAX)) return Instant.MAX;
        if (isConnected && status.orElse(null) instanceof WorkloadStatus.Alive)
            return checkedAt.plus(Collections.max(List.of(QUIET_INTERVAL, settings.pollInterval())));
        if (checkedAt.isBefore(changedAt)) return changedAt;
        return checkedAt.plus(
                Collections.min(List.of(Duration.between(changedAt, checkedAt), settings.pollInterval())));
    }

    synchronized Existence existence() {
        return existence;
    }

    synchronized Optional<WorkloadStatus> status() {
        return status;
    }

    synchronized Optional<SlurmJobRow> row() {
        return row;
    }
}
