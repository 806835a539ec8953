package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.carrel.base.KeyedPermits;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;

/// Copies handouts, corrections and feedback to several students at a time, starting with those who are working.
final class ParallelDeliveries {
    /// Every copy reads the course's home, which allows four transfers. One transfer stays free for the staff.
    static final int MAX_PER_COURSE = 3;
    /// A copy takes two of a node's 40 transfers.
    private static final int MAX_TOTAL = 12;
    private static final Duration PERMIT_TIMEOUT = Duration.ofMinutes(2);

    /// The work for one student, which must limit its own time.
    @FunctionalInterface
    interface Step {
        void take(AccountId student) throws IOException, InterruptedException;
    }

    private final KeyedPermits<String> permits = new KeyedPermits<>(MAX_PER_COURSE, MAX_TOTAL);
    private final ActiveUsers active;

    ParallelDeliveries(ActiveUsers active) {
        this.active = active;
    }

    /// Returns when every step has ended. A step that fails does not stop the others.
    void forEach(String course, List<CourseMember> students, Step step) throws IOException, InterruptedException {
        forEach(course, students, () -> false, step);
    }

    /// @param isOneAtATime whether the next step must wait until the earlier steps have ended
    void forEach(String course, List<CourseMember> students, BooleanSupplier isOneAtATime, Step step)
            throws IOException, InterruptedException {
        List<CourseMember> remaining = new ArrayList<>(students);
        List<Future<Boolean>> started = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                while (!remaining.isEmpty()) {
                    if (isOneAtATime.getAsBoolean()) awaitAll(started);
                    if (!permits.tryAcquire(course, PERMIT_TIMEOUT)) continue;
                    // The order is decided for each student, because a class often signs in during its handout.
                    CourseMember student = active.first(remaining).getFirst();
                    remaining.remove(student);
                    started.add(threads.submit(() -> takeAndRelease(course, student.account(), step)));
                }
            } catch (InterruptedException stopping) {
                threads.shutdownNow();
                throw stopping;
            }
        }
        if (Thread.interrupted()) throw new InterruptedException();
        for (Future<Boolean> ended : started)
            if (ended.state() == Future.State.FAILED)
                throw new IOException("could not deliver files to a student", ended.exceptionNow());
    }

    private static void awaitAll(List<Future<Boolean>> steps) throws InterruptedException {
        for (Future<Boolean> step : steps)
            try {
                step.get();
            } catch (ExecutionException _) {
                // The failure is thrown after the last student.
            }
    }

    private boolean takeAndRelease(String course, AccountId student, Step step)
            throws IOException, InterruptedException {
        try {
            step.take(student);
            return true;
        } finally {
            permits.release(course);
        }
    }
}
