package org.carrel.feature.slurm;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.Trigger;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows all of this node's jobs with one squeue call. Only an answer from Slurm ends a job.
///
/// With `PrivateData=jobs`, other accounts' jobs are simply absent from the list. A missing job is therefore looked up
/// with its owner's account, in one call for all of that owner's jobs.
final class QueueMonitor implements AlertSource, AutoCloseable {
    private static final AlertType LIST_FAILED = AlertType.error(
                    "slurm.list-failed",
                    "Carrel could not list Slurm jobs: {cause}",
                    "Run `carrel check` on this node. Running sessions continue.")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(QueueMonitor.class);

    private final SlurmSettings settings;
    private final SlurmJobNames names;
    private final SlurmRunner runner;
    private final InstantSource time;
    private final Map<SessionId, TrackedSlurmJob> jobs = new ConcurrentHashMap<>();
    /// The sessions that were removed since the last successful list was requested, which may still show them.
    private final Set<SessionId> removed = ConcurrentHashMap.newKeySet();
    private final Loop loop;
    /// The owners of the unfinished jobs in the last list, or empty before the first list.
    private volatile Optional<Map<SessionId, UserId>> listed = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private Instant polledAt = Instant.EPOCH;

    QueueMonitor(SlurmSettings settings, SlurmJobNames names, SlurmRunner runner, InstantSource time) {
        this.settings = settings;
        this.names = names;
        this.runner = runner;
        this.time = time;
        this.loop = Loop.of("slurm-poll", settings.pollInterval(), () -> {
            pollIfDue();
            return Trigger.after(Duration.between(time.instant(), nextPoll()).plusMillis(1));
        });
    }

    void add(TrackedSlurmJob job) {
        jobs.putIfAbsent(job.id, job);
    }

    Optional<TrackedSlurmJob> job(SessionId id) {
        return Optional.ofNullable(jobs.get(id));
    }

    void forget(SessionId id) {
        removed.add(id);
        jobs.remove(id);
    }

    Set<SessionId> sessions() {
        Set<SessionId> all = new HashSet<>(listed.orElse(Map.of()).keySet());
        for (TrackedSlurmJob job : jobs.values())
            if (job.existence() == TrackedSlurmJob.Existence.EXISTS) all.add(job.id);
        all.removeAll(removed);
        return all;
    }

    /// Returns the owner of the session's job, if the last list showed the job as unfinished.
    Optional<UserId> listedOwner(SessionId id) throws IOException {
        return Optional.ofNullable(listed.orElseThrow(() -> new IOException("Slurm has not answered yet"))
                .get(id));
    }

    /// Recomputes the time of the next poll after a job has changed.
    void wakeUp() {
        loop.request();
    }

    void start() {
        loop.start();
    }

    @Override
    public void close() {
        loop.close();
    }

    private Instant nextPoll() {
        // A poll is useful even without tracked jobs, because it finds orphans.
        Duration idle = listed.isEmpty()
                ? settings.pollInterval()
                : Collections.max(List.of(TrackedSlurmJob.QUIET_INTERVAL, settings.pollInterval()));
        Instant due = jobs.values().stream()
                .map(TrackedSlurmJob::nextCheck)
                .reduce(polledAt.plus(idle), BinaryOperator.minBy(Instant::compareTo));
        return Collections.max(List.of(due, polledAt.plus(settings.minPollInterval())));
    }

    void pollIfDue() throws InterruptedException {
        Instant now = time.instant();
        if (now.isBefore(nextPoll())) return;
        polledAt = now;
        List<String> errors = new ArrayList<>();
        try {
            poll(now, errors);
        } catch (RuntimeException bug) {
            log.error("could not process the Slurm queue", bug);
            errors.add(bug.toString());
        }
        if (!errors.isEmpty() && failure.isEmpty()) log.warn("could not list Slurm jobs reason={}", errors.getFirst());
        failure = errors.stream().findFirst();
    }

    private void poll(Instant now, List<String> errors) throws InterruptedException {
        Map<SessionId, List<SlurmJobRow>> rows = Map.of();
        try {
            rows = listAll().stream().collect(Collectors.groupingBy(SlurmJobRow::session));
        } catch (IOException failed) {
            // The owners' lists can still succeed, for example if the whole queue is too large.
            errors.add(String.valueOf(failed.getMessage()));
        }
        Map<UserId, List<TrackedSlurmJob>> missing = new HashMap<>();
        for (TrackedSlurmJob job : jobs.values()) {
            Optional<SlurmJobRow> row = rows.getOrDefault(job.id, List.of()).stream()
                    .filter(it -> names.isAccountOf(job.user, it.account()))
                    .findFirst();
            if (row.isPresent()) {
                job.onListed(row.get());
                job.onChecked(now);
            } else if (job.existence() != TrackedSlurmJob.Existence.ENDED)
                missing.computeIfAbsent(job.user, _ -> new ArrayList<>()).add(job);
        }
        missing.values()
                .removeIf(own -> own.stream().allMatch(job -> job.nextCheck().isAfter(now)));
        askOwners(missing, now, errors);
    }

    private List<SlurmJobRow> listAll() throws IOException, InterruptedException {
        Set<SessionId> removedBefore = Set.copyOf(removed);
        var command = new SlurmCommand.ListJobs(false, RandomBytes.hex(6));
        List<SlurmJobRow> rows = SlurmJobRow.parse(runner.run(command).textOrThrow(), command, names);
        Map<SessionId, UserId> owners = new HashMap<>();
        for (SlurmJobRow row : rows)
            if (!row.hasEnded() && !row.state().equals("COMPLETING"))
                names.userOf(row.account()).ifPresent(user -> owners.putIfAbsent(row.session(), user));
        listed = Optional.of(owners);
        removed.removeAll(removedBefore);
        return rows;
    }

    private void askOwners(Map<UserId, List<TrackedSlurmJob>> missing, Instant now, List<String> errors)
            throws InterruptedException {
        boolean isDown = false;
        for (var owner : missing.entrySet()) {
            List<TrackedSlurmJob> own = owner.getValue();
            own.forEach(job -> job.onChecked(now));
            try {
                if (isDown) own.forEach(TrackedSlurmJob::onUnanswered);
                else askOwner(owner.getKey(), own);
            } catch (IOException | LaunchException failed) {
                // Each call to an unreachable controller takes 20 seconds, so do not try every owner.
                isDown = String.valueOf(failed.getMessage()).contains("slurm_load_jobs error");
                errors.add("as " + owner.getKey() + ": " + failed.getMessage());
                own.forEach(TrackedSlurmJob::onUnanswered);
            }
        }
    }

    private void askOwner(UserId user, List<TrackedSlurmJob> own)
            throws IOException, LaunchException, InterruptedException {
        Instant requestedAt = time.instant();
        var command = new SlurmCommand.ListJobs(true, RandomBytes.hex(6));
        List<SlurmJobRow> rows = SlurmJobRow.parse(runner.runAs(user, command).textOrThrow(), command, names);
        for (TrackedSlurmJob job : own) {
            Optional<SlurmJobRow> row =
                    rows.stream().filter(it -> it.session().equals(job.id)).findFirst();
            if (row.isPresent()) job.onListed(row.get());
            else if (job.onMissing(requestedAt, time.instant())) job.onGone(endInHistory(job));
        }
    }

    /// The exit status of sacct is ignored, because a cluster need not have an accounting database.
    private Optional<WorkloadStatus> endInHistory(TrackedSlurmJob job)
            throws IOException, LaunchException, InterruptedException {
        int hours = Math.clamp(Duration.between(job.submittedAt, time.instant()).toHours() + 2, 1, 10_000);
        return runner.runAs(job.user, new SlurmCommand.History(names.of(job.id), hours))
                .text()
                .lines()
                .findFirst()
                .flatMap(SlurmJobStates::endInHistory);
    }

    @Override
    public List<Alert> activeAlerts() {
        return failure.stream().map(reason -> LIST_FAILED.with("cause", reason)).toList();
    }
}
