package org.carrel.session.agent.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.app.App;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver.Probe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the jobs that were accepted but not yet launched across a restart. Nobody waits for a job, so nobody would
/// request it again.
///
/// Such a job has a record and a marker file. The marker shows that the job has never run, so backups leave it out.
public record QueuedJobs(AgentContext agentContext) {
    private static final Logger log = LoggerFactory.getLogger(QueuedJobs.class);
    /// An older marker may come from a snapshot of the disk.
    private static final Duration MAX_AGE = Duration.ofHours(1);

    /// Records the job, unless another thread has already done so.
    public SessionRuntime add(Session job) {
        SessionRuntime fresh = new SessionRuntime(initialRecord(job), agentContext.now());
        synchronized (fresh) {
            SessionRuntime known = agentContext.runtimes().putIfAbsent(job.id(), fresh);
            if (known != null) return known;
            agentContext.updateRecord(fresh, record -> record);
            try {
                Files.createDirectories(directory());
                Files.createFile(marker(job.id()));
            } catch (IOException e) {
                log.warn("could not mark a job as queued session={} cause={}", job.id(), e.toString());
            }
            return fresh;
        }
    }

    /// After this method has returned, no restart launches the job.
    public SessionRuntime remove(Session job) throws IOException {
        SessionRuntime runtime = add(job);
        synchronized (runtime) {
            if (Files.deleteIfExists(marker(job.id()))) AtomicFile.sync(directory());
        }
        return runtime;
    }

    /// Removes a job that was stopped or has ended.
    public void cancel(Session job) {
        try {
            remove(job);
        } catch (IOException e) {
            log.warn("could not remove a job from the queue session={} cause={}", job.id(), e.toString());
        }
    }

    public boolean contains(SessionRecord record) {
        return record.progress().end().isEmpty()
                && agentContext.now().isBefore(record.since().plus(MAX_AGE))
                && Files.exists(marker(record.id()));
    }

    private Path directory() {
        return agentContext.settings().stateDirectory().resolve("queued-jobs");
    }

    private Path marker(SessionId id) {
        return directory().resolve(id.value());
    }

    /// The launch replaces this record.
    private static SessionRecord initialRecord(Session job) {
        var connection = new SessionRecord.Connection(
                new Endpoint.Unix("/dev/null"),
                AgentContext.newSecret(),
                List.of(),
                new Probe.None(),
                Optional.empty());
        var settings = new SessionRecord.AppSettings(
                Guarantees.ALL,
                job.job().map(Job::idlePolicy).orElse(IdlePolicy.NEVER),
                App.DEFAULT_START_TIMEOUT,
                Optional.empty());
        return SessionRecord.of(job, connection, settings);
    }
}
