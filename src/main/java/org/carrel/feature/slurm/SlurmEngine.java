package org.carrel.feature.slurm;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.engine.EngineChoices;
import org.carrel.launch.engine.Submission;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits and cancels the jobs of sessions. [QueueMonitor] follows them, and [SlurmJobScript] is what they run.
///
/// A job is never submitted twice. Its name follows from the session's ID, so it can be found and canceled even if the
/// answer of sbatch was lost, or if Carrel was killed before the answer arrived.
final class SlurmEngine implements Engine, EngineChoices {
    private static final Logger log = LoggerFactory.getLogger(SlurmEngine.class);

    private final SlurmSettings settings;
    private final SlurmJobNames names;
    private final SlurmRunner runner;
    private final InstantSource time;
    private final PolicyCache policies;
    private final QueueMonitor monitor;
    private final String directorySecret = RandomBytes.hex(16);

    SlurmEngine(SlurmSettings settings, SlurmJobNames names, SlurmRunner runner, InstantSource time) {
        this.settings = settings;
        this.names = names;
        this.runner = runner;
        this.time = time;
        this.policies = new PolicyCache(runner, time);
        this.monitor = new QueueMonitor(settings, names, runner, time);
        monitor.start();
    }

    @Override
    public String name() {
        return SlurmOptions.ENGINE;
    }

    @Override
    public Optional<String> problem(App app) {
        return SlurmCheck.accountsProblem(names.accounts());
    }

    /// Other users see the session's ID in the queue. They must not be able to create its directory first.
    @Override
    public String directory(SessionId id) {
        return settings.tempDirectory() + "/carrel-"
                + HexFormat.of().formatHex(Digests.sha256(directorySecret + id), 0, 8);
    }

    @Override
    public Duration queueTimeout() {
        return settings.queueTimeout();
    }

    @Override
    public Optional<Message> refusal(UserId user, App app) throws InterruptedException {
        return refusal(user, app, Purpose.INTERACTIVE);
    }

    private Optional<Message> refusal(UserId user, App app, Purpose purpose) throws InterruptedException {
        return policies.of(user).flatMap(policy -> policy.refusal(SlurmOptions.allocation(app, purpose)));
    }

    @Override
    public void submit(Submission submission) throws LaunchException, InterruptedException {
        if (!(submission.spec().user() instanceof UserId user))
            throw new LaunchException("only a signed-in user can run a Slurm job");
        SlurmCommand.Submit command = command(user, submission);
        Optional<Message> refusal =
                refusal(user, submission.request().app(), submission.request().purpose());

        TrackedSlurmJob job = new TrackedSlurmJob(submission.spec().id(), user, time.instant(), settings);
        monitor.add(job);
        try {
            if (refusal.isPresent()) job.onRefused(refusal.get());
            else onAnswer(job, runner.runAs(user, command));
        } catch (LaunchException refused) {
            monitor.forget(job.id);
            throw refused;
        } catch (IOException | InterruptedException lost) {
            log.warn("could not wait for sbatch session={} reason={}", job.id, lost.toString());
            job.onAnswerLost("", time.instant(), job.submittedAt.plus(TrackedSlurmJob.SUBMIT_WINDOW));
            if (lost instanceof InterruptedException interrupted) throw interrupted;
        } finally {
            monitor.wakeUp();
        }
    }

    private SlurmCommand.Submit command(UserId user, Submission submission)
            throws LaunchException, InterruptedException {
        try {
            return new SlurmCommand.Submit(
                    names.of(submission.spec().id()),
                    policies.request(
                            user,
                            SlurmOptions.allocation(
                                    submission.request().app(),
                                    submission.request().purpose())),
                    SlurmJobScript.of(submission, settings.carrel()));
        } catch (IllegalArgumentException | IOException invalid) {
            throw new LaunchException("the app cannot be started: " + invalid.getMessage(), invalid);
        }
    }

    private void onAnswer(TrackedSlurmJob job, SlurmRunner.Output answer) {
        Instant now = time.instant();
        if (answer.status() == 0) {
            log.info(
                    "job submitted session={} user={} job={}",
                    job.id,
                    job.user,
                    answer.text().lines().findFirst().orElse(""));
            job.onAccepted(now);
            return;
        }
        log.warn("could not submit job session={} user={} reason={}", job.id, job.user, answer.errorMessage());
        Optional<Message> refusal = SlurmMessages.refusal(answer.errors());
        if (refusal.isPresent()) job.onRefused(refusal.get());
        else job.onAnswerLost(answer.errorMessage(), now, now);
    }

    @Override
    public void track(SessionId id, Owner owner, Instant submittedAt) {
        if (!(owner instanceof UserId user)) return;
        TrackedSlurmJob job = new TrackedSlurmJob(id, user, submittedAt, settings);
        job.onResumed(time.instant());
        monitor.add(job);
        monitor.wakeUp();
    }

    @Override
    public Optional<WorkloadStatus> status(SessionId id) {
        return monitor.job(id).flatMap(TrackedSlurmJob::status);
    }

    @Override
    public void onConnectionChange(SessionId id, boolean isConnected) {
        monitor.job(id).ifPresent(job -> job.onConnectionChange(isConnected, time.instant()));
        monitor.wakeUp();
    }

    /// In other states, the end time is an estimate, or the time at which the job ended for any reason.
    @Override
    public Optional<Instant> timeLimit(SessionId id) {
        return row(id).filter(row -> row.state().equals("RUNNING")).flatMap(SlurmJobRow::end);
    }

    @Override
    public List<String> output(SessionId id, int lines) {
        return row(id).stream()
                .limit(lines)
                .map(row -> "Slurm job " + row.number() + ": " + row.state()
                        + (row.reason().equals("None") ? "" : " (" + row.reason() + ")"))
                .toList();
    }

    @Override
    public List<String> jobOutput(SessionId id, int lines) {
        return List.of();
    }

    private Optional<SlurmJobRow> row(SessionId id) {
        return monitor.job(id).flatMap(TrackedSlurmJob::row);
    }

    @Override
    public Set<SessionId> list() {
        return monitor.sessions();
    }

    @Override
    public void remove(SessionId id) throws IOException, InterruptedException {
        Optional<TrackedSlurmJob> job = monitor.job(id);
        Optional<UserId> owner = job.isPresent() ? Optional.of(job.get().user) : monitor.listedOwner(id);
        // Read this first, because a job that appears after scancel has run is not canceled.
        TrackedSlurmJob.Existence existence =
                job.map(TrackedSlurmJob::existence).orElse(TrackedSlurmJob.Existence.EXISTS);
        try {
            if (owner.isPresent() && existence != TrackedSlurmJob.Existence.ENDED)
                runner.runAs(owner.get(), new SlurmCommand.Cancel(names.of(id))).textOrThrow();
            if (existence == TrackedSlurmJob.Existence.UNKNOWN)
                throw new IOException("Slurm has not yet confirmed whether it received the job");
        } catch (LaunchException noAccount) {
            if (monitor.listedOwner(id).isPresent()) throw new IOException(noAccount.getMessage(), noAccount);
            // Retrying cannot help. If a hidden job exists, `carrel inside` ends it when this node disowns it.
            log.warn("could not cancel job session={} reason={}", id, noAccount.getMessage());
        }
        monitor.forget(id);
    }

    @Override
    public List<Alert> activeAlerts() {
        return monitor.activeAlerts();
    }

    @Override
    public void close() {
        policies.close();
        monitor.close();
    }
}
