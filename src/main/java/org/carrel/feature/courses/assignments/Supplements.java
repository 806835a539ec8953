package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;

/// Delivers corrections and feedback to each student who has not received them, or has lost them in a failover.
final class Supplements implements AssignmentScheduler.Task {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /// For this long, a supplement also returns to a home that was restored from an older backup.
    private static final Duration RECHECK_PERIOD = Duration.ofDays(30);

    private final CourseStorage storage;
    private final Handouts handouts;
    private final Corrections corrections;
    private final ParallelDeliveries deliveries;
    private final InstantSource time;
    private final RetrySchedule retries;
    private final Map<String, Instant> nextRecheck = new ConcurrentHashMap<>();

    Supplements(
            CourseStorage storage,
            Handouts handouts,
            Corrections corrections,
            ParallelDeliveries deliveries,
            InstantSource time) {
        this.storage = storage;
        this.deliveries = deliveries;
        this.handouts = handouts;
        this.corrections = corrections;
        this.time = time;
        retries = new RetrySchedule(time);
    }

    @Override
    public int maxConcurrent() {
        return 4;
    }

    @Override
    public boolean isDue(Assignment assignment) {
        return !dueByStudent(assignment).isEmpty();
    }

    @Override
    public void run(Assignment assignment) throws IOException, InterruptedException {
        Map<AccountId, List<Supplement>> all = dueByStudent(assignment);
        nextRecheck.computeIfPresent(assignment.id(), (_, next) -> next.isAfter(time.instant()) ? next : null);
        List<CourseMember> students = storage.rosters().students(assignment.course()).stream()
                .filter(it -> all.containsKey(it.account()))
                .toList();
        deliveries.forEach(assignment.course(), students, student -> {
            if (storage.isActive(assignment) && storage.rosters().isStudent(assignment.course(), student))
                deliverAll(assignment, student, Objects.requireNonNull(all.get(student)));
        });
    }

    /// Returns whether the student's current home is known to have received the supplement.
    boolean isDelivered(Assignment assignment, Supplement supplement, AccountId student) {
        HomeVersion checked =
                storage.store().progressOf(assignment, student).received().get(supplement.id());
        return checked != null && !storage.homes().versionOf(student).replaces(checked);
    }

    private Map<AccountId, List<Supplement>> dueByStudent(Assignment assignment) {
        List<Supplement> all = storage.store().supplementsOf(assignment);
        if (all.isEmpty() || assignment.deleted()) return Map.of();
        Map<String, AccountId> students = new HashMap<>();
        storage.rosters()
                .students(assignment.course())
                .forEach(it -> students.put(it.account().value(), it.account()));
        Map<AccountId, List<Supplement>> due = new TreeMap<>();
        for (Supplement supplement : all)
            for (String account : supplement.corrects()
                    ? students.keySet()
                    : supplement.recipients().keySet()) {
                AccountId student = students.get(account);
                if (student != null && isDue(assignment, supplement, student))
                    due.computeIfAbsent(student, _ -> new ArrayList<>()).add(supplement);
            }
        return due;
    }

    private boolean isDue(Assignment assignment, Supplement supplement, AccountId student) {
        return (isRecheckDue(assignment, supplement) || !isDelivered(assignment, supplement, student))
                && (!supplement.corrects() || handouts.isDelivered(assignment, student))
                && retries.isDue(AssignmentStore.key(assignment, student));
    }

    private boolean isRecheckDue(Assignment assignment, Supplement supplement) {
        Instant now = time.instant();
        return now.isBefore(supplement.created().plus(RECHECK_PERIOD))
                && !now.isBefore(
                        nextRecheck.computeIfAbsent(assignment.id(), _ -> now.plus(Handouts.RECHECK_INTERVAL)));
    }

    private void deliverAll(Assignment assignment, AccountId student, List<Supplement> due)
            throws WriteRefused, InterruptedException {
        List<String> problems = new ArrayList<>();
        TimeBudget budget = new TimeBudget(TIMEOUT);
        for (Supplement supplement : due)
            try {
                HomeVersion home = budget.run(() -> deliver(assignment, supplement, student));
                storage.store().changeProgress(assignment, student, (it, _) -> it.withReceived(supplement.id(), home));
            } catch (IOException failed) {
                if (Thread.interrupted()) throw new InterruptedException();
                problems.add(String.valueOf(failed.getMessage()));
            }
        if (problems.isEmpty()) retries.recordSuccess(AssignmentStore.key(assignment, student));
        else retries.recordFailure(AssignmentStore.key(assignment, student));
        String problem = problems.isEmpty() ? "" : problems.getFirst();
        storage.store().changeProgress(assignment, student, (it, writer) -> it.withProblem(problem, writer));
    }

    private HomeVersion deliver(Assignment assignment, Supplement supplement, AccountId student)
            throws IOException, InterruptedException {
        HomeInspector homes = storage.homes();
        HomeVersion before = homes.versionOf(student);
        HomePath marker = CourseFile.supplement(assignment, supplement).marker();
        if (!homes.exists(student, marker, FileSource.HOME)) {
            if (supplement.corrects()) corrections.apply(assignment, supplement, student);
            else copyFeedback(assignment, supplement, student);
            homes.createMarker(student, marker);
        }
        return before.equals(HomeVersion.NONE) ? homes.versionOf(student) : before;
    }

    private void copyFeedback(Assignment assignment, Supplement feedback, AccountId student)
            throws IOException, InterruptedException {
        FilePlace all = storage.require(CourseFile.supplement(assignment, feedback));
        String subfolder = Objects.requireNonNull(feedback.recipients().get(student.value()));
        HomePath own =
                subfolder.isEmpty() ? all.path() : new HomePath(all.path().value() + "/" + subfolder);
        new FilePlace(all.account(), own, all.source())
                .copyFolder(
                        storage.homes().files(),
                        FolderLimit.FEEDBACK,
                        student,
                        assignment.definition().feedbackFolder(feedback));
    }
}
