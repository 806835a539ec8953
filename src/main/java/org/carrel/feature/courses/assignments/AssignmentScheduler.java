package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.Trigger;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.TaskClaim;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the handouts and collections that are due (ADR 72). Each assignment names the gateway that does its work, and
/// another gateway takes over if that one is unreachable. No thread runs until an assignment exists.
final class AssignmentScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AssignmentScheduler.class);
    /// How often to look for deadlines, new students and unreachable gateways.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /// One kind of work for an assignment, which may have been deleted.
    interface Task {
        /// Returns for how many assignments this task may run at the same time.
        int maxConcurrent();

        boolean isDue(Assignment assignment);

        void run(Assignment assignment) throws IOException, InterruptedException;
    }

    /// Assignments wait in order, so that those which keep failing cannot hold up the others.
    /// @param ids the assignments for which the task is running or waiting
    private record TaskQueue(Task task, Set<String> ids, Semaphore permits) {}

    private final AssignmentStore store;
    private final NodeName node;
    private final Supplier<List<NodeName>> gateways;
    private final ExecutorService threads;
    private final List<TaskQueue> queues;
    private final Loop loop = Loop.of("assignments", CHECK_INTERVAL, this::check);

    AssignmentScheduler(
            AssignmentStore store,
            List<Task> tasks,
            NodeName node,
            Supplier<List<NodeName>> gateways,
            ExecutorService threads) {
        this.store = store;
        this.node = node;
        this.gateways = gateways;
        this.threads = threads;
        queues = tasks.stream()
                .map(task ->
                        new TaskQueue(task, ConcurrentHashMap.newKeySet(), new Semaphore(task.maxConcurrent(), true)))
                .toList();
    }

    void start(Threads.Work awaitSharedState) {
        store.subscribe(() -> loop.startAfter(Trigger.event(awaitSharedState)).request());
    }

    private Trigger check() {
        startDueTasks();
        return store.all().findAny().isEmpty() ? Trigger.REQUEST : Trigger.after(CHECK_INTERVAL);
    }

    void startDueTasks() {
        for (Assignment assignment : store.all().toList()) {
            if (!mayClaim(assignment)) continue;
            for (TaskQueue queue : queues)
                if (queue.task().isDue(assignment) && queue.ids().add(assignment.id()))
                    execute(() -> run(queue, assignment));
        }
    }

    /// Gateways do not wait for each other, because a late collection would include changes after the deadline.
    private boolean mayClaim(Assignment assignment) {
        TaskClaim claim = TaskClaim.heldBy(new NodeName(assignment.gateway().value()));
        return ClusterTask.of("assignment", assignment.id())
                .withTurns(Duration.ZERO)
                .allows(node, gateways.get(), Optional.of(claim), Duration.ZERO);
    }

    private void run(TaskQueue queue, Assignment assignment) throws InterruptedException {
        queue.permits().acquire();
        try {
            // If several gateways take over at the same time, the merge chooses one of them.
            store.recordProgress(
                    assignment, (known, writer) -> mayClaim(known) ? known.withGateway(node, writer) : known);
            Assignment current = store.find(assignment.id()).orElse(assignment);
            if (current.gateway().value().equals(node.value())) queue.task().run(current);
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
        loop.stop();
        threads.shutdownNow();
    }
}
