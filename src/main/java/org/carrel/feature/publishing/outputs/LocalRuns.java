package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.base.Threads;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.ReleaseInstaller;
import org.carrel.feature.publishing.service.RenderEnvironment;
import org.carrel.feature.publishing.service.Renderer;
import org.carrel.session.agent.background.BackgroundQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queues and executes this node's runs. The queue is separate from that of builds, so that runs delay a deployment
/// only if memory is short. Closing leaves the processes running, and the next Carrel process continues to follow them.
public final class LocalRuns implements RunExecutor, AutoCloseable {
    public static final int MAX_CONCURRENT = 4;
    public static final int MAX_PER_PUBLISHER = 2;
    private static final int MAX_PENDING = 200;
    private static final int MAX_RESULTS = 200;
    private static final int MAX_STATUS_LINES = 500;
    private static final Duration QUEUE_CHECK_INTERVAL = Duration.ofSeconds(1);
    /// How long closing waits for a process to be started or for an output to be stored.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Logger log = LoggerFactory.getLogger(LocalRuns.class);

    private final Parts parts;
    private final RunJournal journal;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// The runs that have not ended, oldest first.
    private final SequencedMap<String, RunProcess> queue = new LinkedHashMap<>();
    private final SequencedMap<String, RunResult> results = new LinkedHashMap<>();
    /// The runs that an interrupt could leave with a process or an output that the journal does not record.
    private final Set<RunProcess> executing = new HashSet<>();
    private boolean isClosing;

    /// @param journal the directory in which the runs are recorded
    public record Parts(
            Path journal,
            Renderer renderer,
            RenderEnvironment environment,
            PublishedAppStore apps,
            SharedContent archives,
            ReleaseFiles files,
            ReleaseInstaller installer,
            PublishPeers others,
            InstantSource time,
            BackgroundQueue background) {}

    /// Continues the runs of the previous Carrel process.
    public static LocalRuns open(Parts parts) throws IOException {
        LocalRuns runs = new LocalRuns(parts);
        List<RunJournal.Saved> stored = runs.journal.read(parts.time().instant());
        runs.removeOrphans(stored);
        runs.resume(stored);
        return runs;
    }

    private LocalRuns(Parts parts) {
        this.parts = parts;
        this.journal = new RunJournal(parts.journal());
    }

    /// Removes the processes and output files that belong to no recorded run. Every process has an output file.
    private void removeOrphans(List<RunJournal.Saved> stored) {
        Map<SessionId, String> launched = stored.stream()
                .flatMap(saved -> saved.pending().flatMap(RunJournal.Pending::launch).stream())
                .collect(Collectors.toMap(RunJournal.Launch::id, RunJournal.Launch::outputName));
        try {
            List<String> orphans = parts.files().runOutputNames().stream()
                    .filter(name -> !launched.containsValue(name))
                    .toList();
            if (!orphans.isEmpty()) parts.renderer().removeAllExcept(launched.keySet());
            for (String name : orphans)
                parts.files().discardOutput(parts.files().runOutputFile(name));
        } catch (IOException left) {
            log.warn("could not clean up after earlier runs cause=\"{}\"", left.toString());
        }
    }

    private synchronized void resume(List<RunJournal.Saved> stored) {
        for (RunJournal.Saved saved : stored) {
            saved.result().ifPresent(result -> results.put(saved.job(), result));
            saved.pending().ifPresent(it -> queue.put(saved.job(), new RunProcess(parts, saved.job(), saved.at(), it)));
        }
        queue.values().forEach(this::submit);
    }

    @Override
    public Optional<String> start(Execution execution) throws IOException, InterruptedException {
        if (status(execution.id()).isPresent()) return Optional.empty();
        Optional<AppVersion> version = execution
                .app()
                .history()
                .version(execution.version())
                .filter(it -> it.release().isPresent() && it.requirements().canRunAgain());
        if (version.isEmpty()) return Optional.of("this version is not a built document or script");
        Optional<String> problem = parts.renderer().problem(version.get());
        if (problem.isPresent()) return problem;
        var pending = new RunJournal.Pending(
                execution.app().guid(),
                execution.app().publisher(),
                version.get(),
                execution.app().variables(),
                execution.timeoutSeconds(),
                Optional.empty(),
                Optional.ofNullable(execution.environment()));
        RunProcess run = new RunProcess(parts, execution.id(), parts.time().instant(), pending);
        synchronized (this) {
            if (isClosing) throw new IOException("Carrel is stopping on this node");
            if (status(execution.id()).isPresent()) return Optional.empty();
            if (queue.size() >= MAX_PENDING) return Optional.of("too many runs are queued");
            queue.put(execution.id(), run);
            executing.add(run);
        }
        try {
            run.save();
            submit(run);
            return Optional.empty();
        } catch (IOException full) {
            dequeue(run);
            return Optional.of("could not record the run: " + full.getMessage());
        }
    }

    private synchronized void submit(RunProcess run) {
        leave(run);
        if (!isClosing) threads.execute(Threads.untilInterrupted(() -> complete(run)));
    }

    @Override
    public synchronized Optional<Status> status(String executionId) {
        RunResult result = results.get(executionId);
        if (result != null) return Optional.of(new Status(Phase.ENDED, List.of(), Optional.of(result)));
        return Optional.ofNullable(queue.get(executionId)).map(run -> {
            List<String> lines = run.lines();
            return new Status(
                    run.phase(),
                    lines.subList(Math.max(0, lines.size() - MAX_STATUS_LINES), lines.size()),
                    Optional.empty());
        });
    }

    @Override
    public synchronized void cancel(String executionId) {
        Optional.ofNullable(queue.get(executionId)).ifPresent(RunProcess::cancel);
        notifyAll();
    }

    private void complete(RunProcess run) throws InterruptedException {
        RunResult result;
        try {
            result = execute(run);
        } finally {
            run.releaseMemory();
            leave(run);
        }
        if (result.output().isPresent()) run.distribute(result.output().get());
        List<String> forgotten = new ArrayList<>();
        synchronized (this) {
            results.put(run.executionId(), result);
            dequeue(run);
            while (results.size() > MAX_RESULTS)
                forgotten.add(results.pollFirstEntry().getKey());
        }
        try {
            for (String executionId : forgotten) journal.delete(executionId);
        } catch (IOException left) {
            log.warn("could not delete the record of an old run cause=\"{}\"", left.toString());
        }
    }

    private RunResult execute(RunProcess run) throws InterruptedException {
        String error;
        try {
            if (!run.isLaunched()) {
                awaitTurn(run);
                run.prepare();
                run.awaitMemory();
            }
            enter(run);
            return run.succeed(run.execute(this::requireOpen));
        } catch (PublishRefusal failed) {
            error = failed.reason();
        } catch (IOException broken) {
            error = "the run failed on the server: " + broken.getMessage();
        } catch (RuntimeException bug) {
            log.error("run failed with an internal error job={}", run.executionId(), bug);
            error = "an internal error occurred in Carrel; for details, search the server's log for "
                    + run.executionId();
        }
        enter(run);
        return run.fail(error);
    }

    private synchronized void awaitTurn(RunProcess run) throws PublishRefusal, InterruptedException {
        if (!admitted().contains(run)) run.note("Waiting for other runs on this server to finish.");
        while (!admitted().contains(run)) {
            run.requireWanted();
            wait(QUEUE_CHECK_INTERVAL.toMillis());
        }
    }

    /// Returns the oldest runs that fit within both limits. A run stays in this list until its process has ended.
    private synchronized List<RunProcess> admitted() {
        List<RunProcess> admitted = new ArrayList<>();
        Map<UserId, Integer> counts = new HashMap<>();
        for (RunProcess run : queue.values()) {
            if (admitted.size() == MAX_CONCURRENT) break;
            if (run.phase() != Phase.COPYING && counts.merge(run.publisher(), 1, Integer::sum) <= MAX_PER_PUBLISHER)
                admitted.add(run);
        }
        return admitted;
    }

    private synchronized void requireOpen() throws InterruptedException {
        if (isClosing) throw new InterruptedException("the next Carrel process continues the run");
    }

    private synchronized void enter(RunProcess run) throws InterruptedException {
        if (!executing.contains(run)) requireOpen();
        executing.add(run);
    }

    private synchronized void leave(RunProcess run) {
        executing.remove(run);
        notifyAll();
    }

    private synchronized void dequeue(RunProcess run) {
        queue.remove(run.executionId());
        leave(run);
    }

    @Override
    public void close() {
        Threads.runUntilInterrupted(this::stopExecuting);
        threads.shutdownNow();
    }

    private synchronized void stopExecuting() throws InterruptedException {
        isClosing = true;
        awaitRuns();
        executing.clear();
    }

    private synchronized void awaitRuns() throws InterruptedException {
        long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        for (long left = CLOSE_TIMEOUT.toNanos(); left > 0 && !executing.isEmpty(); left = deadline - System.nanoTime())
            TimeUnit.NANOSECONDS.timedWait(this, left);
    }
}
