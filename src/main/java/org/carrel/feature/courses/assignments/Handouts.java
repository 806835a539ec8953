package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;

/// Copies an assignment's handout to each student who has not received it, or has lost it in a failover.
final class Handouts implements AssignmentScheduler.Task {

    private static final Duration STUDENT_TIMEOUT = Duration.ofMinutes(2);
    /// A home that is restored from an older backup keeps its version, so only a look into it shows a lost handout.
    static final Duration RECHECK_INTERVAL = Duration.ofHours(6);

    private final AssignmentStore store;
    private final CourseRosters rosters;
    private final CourseStorage storage;
    private final HomeInspector homes;
    private final AccountFiles files;
    private final RetrySchedule retries;
    private final BooleanSupplier mayLackRecords;
    private final BooleanSupplier isOutOfContact;
    private final ParallelDeliveries deliveries;
    private final InstantSource time;
    private final Map<String, Instant> nextRecheck = new ConcurrentHashMap<>();

    /// @param mayLackRecords see [GatewayReturns]
    /// @param isOutOfContact whether another node does not respond
    Handouts(
            CourseStorage storage,
            ParallelDeliveries deliveries,
            BooleanSupplier mayLackRecords,
            BooleanSupplier isOutOfContact,
            InstantSource time) {
        this.storage = storage;
        this.deliveries = deliveries;
        this.mayLackRecords = mayLackRecords;
        this.isOutOfContact = isOutOfContact;
        this.time = time;
        store = storage.store();
        rosters = storage.rosters();
        homes = storage.homes();
        files = homes.files();
        retries = new RetrySchedule(time);
    }

    @Override
    public int maxConcurrent() {
        return 8;
    }

    @Override
    public boolean isDue(Assignment assignment) {
        if (isPaused(assignment)) return false;
        Optional<Instant> start = store.scheduledStart(assignment);
        if (start.isPresent()) return !assignment.deleted() && !start.get().isAfter(time.instant());
        return !assignment.deleted()
                && (isRecheckDue(assignment)
                        || rosters.students(assignment.course()).stream()
                                .anyMatch(it -> isDue(assignment, it.account())));
    }

    /// Returns whether a postponement may be about to arrive. Ask this before reading the start.
    private boolean isPaused(Assignment assignment) {
        return store.wasScheduled(assignment) && mayLackRecords.getAsBoolean();
    }

    @Override
    public void run(Assignment assignment) throws IOException, InterruptedException {
        if (store.scheduledStart(assignment).isPresent()) {
            // The start may have been postponed while this task was waiting.
            if (!isDue(assignment)) return;
            store.startIfDue(assignment);
        }
        List<CourseMember> due = rosters.students(assignment.course()).stream()
                .filter(it -> isDue(assignment, it.account()))
                .toList();
        // The other side of a partition may have a postponement, and a copy that has started cannot be taken back.
        BooleanSupplier isOneAtATime = () -> store.wasScheduled(assignment) && isOutOfContact.getAsBoolean();
        deliveries.forEach(assignment.course(), due, isOneAtATime, student -> {
            if (!store.isDeleted(assignment)
                    && !isPaused(assignment)
                    && store.scheduledStart(assignment).isEmpty()
                    && isDue(assignment, student)
                    && rosters.isStudent(assignment.course(), student)) handOut(assignment, student);
        });
        if (isRecheckDue(assignment)) recheck(assignment);
    }

    private boolean isRecheckDue(Assignment assignment) {
        Instant now = time.instant();
        return !assignment.isCollected()
                && !now.isBefore(nextRecheck.computeIfAbsent(assignment.id(), _ -> now.plus(RECHECK_INTERVAL)));
    }

    /// Records nothing, because a student who deletes the marker must not get a receipt that blames a failure.
    private void recheck(Assignment assignment) throws IOException, InterruptedException {
        nextRecheck.remove(assignment.id());
        deliveries.forEach(assignment.course(), rosters.students(assignment.course()), student -> {
            try {
                if (store.deliveryOf(assignment, student).isPresent()
                        && isDelivered(assignment, student)
                        && !homes.exists(student, assignment.definition().handoutMarker(), FileSource.HOME))
                    new TimeBudget(STUDENT_TIMEOUT).run(() -> deliver(assignment, student));
            } catch (IOException _) {
                // The next recheck tries again.
            }
        });
    }

    /// Returns whether the student's current home is known to have received the handout.
    boolean isDelivered(Assignment assignment, AccountId student) {
        HomeVersion checked =
                store.deliveryOf(assignment, student).map(Delivery::checked).orElse(HomeVersion.NONE);
        return store.workOf(assignment, student).handedOut()
                && !homes.versionOf(student).replaces(checked);
    }

    private boolean isDue(Assignment assignment, AccountId student) {
        return !isDelivered(assignment, student) && retries.isDue(AssignmentStore.key(assignment, student));
    }

    private void handOut(Assignment assignment, AccountId student) throws WriteRefused, InterruptedException {
        String task = AssignmentStore.key(assignment, student);
        try {
            store.recordDelivery(
                    assignment, student, new TimeBudget(STUDENT_TIMEOUT).run(() -> deliver(assignment, student)));
            store.changeWork(
                    assignment, student, (it, writer) -> it.withHandout().withProblem("", writer));
            retries.recordSuccess(task);
        } catch (IOException failed) {
            if (Thread.interrupted()) throw new InterruptedException();
            retries.recordFailure(task);
            store.changeWork(
                    assignment, student, (it, writer) -> it.withProblem(String.valueOf(failed.getMessage()), writer));
        }
    }

    private Delivery deliver(Assignment assignment, AccountId student) throws IOException, InterruptedException {
        Assignment.Definition definition = assignment.definition();
        HomeVersion before = homes.versionOf(student);
        boolean wasSent = store.workOf(assignment, student).handedOut();
        Optional<Delivery> earlier = store.deliveryOf(assignment, student);
        // COMPAT(0.10.0): Carrel 0.10.0 left no marker.
        HomePath evidence = earlier.isPresent() ? definition.handoutMarker() : definition.studentFolder();
        // Without a marker, a folder that is missing after its collection was probably removed by the student.
        boolean isSettled = earlier.isEmpty() && assignment.isCollected();
        long added = wasSent && (isSettled || homes.exists(student, evidence, FileSource.HOME))
                ? 0
                : copy(assignment, student);
        homes.createMarker(student, definition.handoutMarker());
        HomeVersion version = before.equals(HomeVersion.NONE) ? homes.versionOf(student) : before;
        HomeVersion first = wasSent ? earlier.map(Delivery::first).orElse(HomeVersion.NONE) : version;
        return new Delivery(definition.expires(), first, version, wasSent && added > 0);
    }

    /// Copies the newest version of each file first, which then keeps its name.
    /// @return the number of files that were added
    private long copy(Assignment assignment, AccountId student) throws IOException, InterruptedException {
        List<FilePlace> sources =
                new ArrayList<>(List.of(storage.require(CourseFile.handout(assignment.definition()))));
        for (Supplement correction : store.correctionsOf(assignment))
            storage.find(CourseFile.supplement(assignment, correction)).ifPresent(sources::add);
        long added = 0;
        for (FilePlace source : sources.reversed())
            added += source.copyFolder(
                            files,
                            FolderLimit.HANDOUT,
                            student,
                            assignment.definition().studentFolder())
                    .files();
        return added;
    }
}
