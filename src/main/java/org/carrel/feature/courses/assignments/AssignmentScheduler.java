package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.carrel.base.Threads;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the handouts and collections that are due (ADR 72). Each assignment names the gateway that does its work, and
/// another gateway takes over if that one is unreachable. No thread runs until an assignment exists.
final class AssignmentScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AssignmentScheduler.class);
    /// How often to look for deadlines, new students and unreachable gateways.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// The time in which a restarted gateway learns what the other gateways have done in the meantime.
    private static final Duration STARTUP_DELAY = Duration.ofSeconds(15);

    /// One kind of work for an assignment, which may have been deleted.
    interface Job {
        /// Returns for how many assignments this job may run at the same time.
        int maxConcurrent();

        boolean isDue(Assignment assignment);

        void run(Assignment assignment) throws IOException, InterruptedException;
    }

    /// Assignments wait in order, so that those which keep failing cannot hold up the others.
    /// @param ids the assignments for which the job is running or waiting
    private record JobQueue(Job job, Set<String> ids, Semaphore permits) {}

    private final AssignmentStore store;
    private final NodeName node;
    private final Predicate<NodeName> isReachableGateway;
    private final ExecutorService threads;
    private final List<JobQueue> queues;
    private final Semaphore changes = new Semaphore(0);
    private final AtomicBoolean isStarted = new AtomicBoolean();

    AssignmentScheduler(
            AssignmentStore store,
            List<Job> jobs,
            NodeName node,
            Predicate<NodeName> isReachableGateway,
            ExecutorService threads) {
        this.store = store;
        this.node = node;
        this.isReachableGateway = isReachableGateway;
        this.threads = threads;
        queues = jobs.stream()
                .map(job -> new JobQueue(job, ConcurrentHashMap.newKeySet(), new Semaphore(job.maxConcurrent(), true)))
                .toList();
    }

    void start() {
        Duration delay = store.all().findAny().isPresent() ? STARTUP_DELAY : Duration.ZERO;
        store.subscribe(() -> {
            changes.release();
            if (!isStarted.getAndSet(true)) execute(() -> watch(delay));
        });
    }

    private void watch(Duration delay) throws InterruptedException {
        Thread.sleep(delay);
        while (!threads.isShutdown()) {
            changes.drainPermits();
            startDueJobs();
            if (store.all().findAny().isEmpty()) changes.acquire();
            else changes.tryAcquire(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    void startDueJobs() {
        if (!isReachableGateway.test(node)) return;
        for (Assignment assignment : store.all().toList()) {
            NodeName gateway = new NodeName(assignment.gateway().value());
            if (!gateway.equals(node) && isReachableGateway.test(gateway)) continue;
            for (JobQueue queue : queues)
                if (queue.job().isDue(assignment) && queue.ids().add(assignment.id()))
                    execute(() -> run(queue, assignment));
        }
    }

    private void run(JobQueue queue, Assignment assignment) throws InterruptedException {
        queue.permits().acquire();
        try {
            // If several gateways take over at the same time, the merge chooses one of them.
            store.recordProgress(
                    assignment,
                    (known, writer) ->
                            isReachableGateway.test(new NodeName(known.gateway().value()))
                                    ? known
                                    : known.withGateway(node, writer));
            Assignment current = store.find(assignment.id()).orElse(assignment);
            if (current.gateway().value().equals(node.value())) queue.job().run(current);
        } catch (IOException | RuntimeException failed) {
            LOG.error("could not process an assignment assignment={}", assignment.id(), failed);
        } finally {
            queue.ids().remove(assignment.id());
            queue.permits().release();
        }
    }

    private void execute(Threads.Work work) {
        try {
            threads.execute(Threads.untilInterrupted(work));
        } catch (RejectedExecutionException _) {
            // Carrel is stopping. The work is still due after the next start.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
