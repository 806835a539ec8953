package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;

/// The assignments and the students' receipts in the replicated store. Only gateways read and write them.
public final class AssignmentStore {
    private static final int MAX_ASSIGNMENTS = 10_000;
    private static final int MAX_STUDENT_RECORDS = 200_000;
    private static final int MAX_FILES = MAX_ASSIGNMENTS * (Assignment.MAX_COLLECTIONS + 1) + MAX_STUDENT_RECORDS;
    private static final int MAX_COURSES = 50_000;

    private static final RecordType<Assignment> ASSIGNMENTS = RecordType.of(
                    "assignments", Assignment.class, Assignment::merged, MAX_ASSIGNMENTS)
            .keptUntil(it -> it.definition().expires());
    private static final RecordType<StudentWork> WORK = RecordType.of(
                    "student-work", StudentWork.class, StudentWork::merged, MAX_STUDENT_RECORDS)
            .keptUntil(StudentWork::expires);
    // COMPAT(0.10.0): These are separate types, because Carrel 0.10.0 would drop new fields from the types above.
    private static final RecordType<Delivery> DELIVERIES = RecordType.of(
                    "handout-deliveries", Delivery.class, Delivery::merged, MAX_STUDENT_RECORDS)
            .keptUntil(Delivery::expires);
    private static final RecordType<StoredFile> FILES = RecordType.of(
                    "course-files", StoredFile.class, StoredFile::merged, MAX_FILES)
            .keptUntil(StoredFile::expires);
    private static final RecordType<StoredCourse> COURSES =
            RecordType.of("course-storage", StoredCourse.class, StoredCourse::merged, MAX_COURSES);
    private static final RecordType<ScheduledAssignment> SCHEDULED = RecordType.of(
                    "scheduled-assignments", ScheduledAssignment.class, ScheduledAssignment::merged, MAX_ASSIGNMENTS)
            .keptUntil(it -> it.assignment().definition().expires());
    private static final RecordType<Supplement> SUPPLEMENTS = RecordType.of(
                    "assignment-supplements", Supplement.class, Supplement::merged, MAX_STUDENT_RECORDS)
            .keptUntil(Supplement::expires);
    private static final RecordType<StudentProgress> PROGRESS = RecordType.of(
                    "student-progress", StudentProgress.class, StudentProgress::merged, MAX_STUDENT_RECORDS)
            .keptUntil(StudentProgress::expires);

    private final ReplicatedMap<Assignment> assignments;
    private final ReplicatedMap<StudentWork> work;
    private final ReplicatedMap<Delivery> deliveries;
    private final ReplicatedMap<StoredFile> files;
    private final ReplicatedMap<StoredCourse> courses;
    private final ReplicatedMap<ScheduledAssignment> scheduled;
    private final ReplicatedMap<Supplement> supplements;
    private final ReplicatedMap<StudentProgress> progress;
    private final RecordsByAssignment<StudentWork> workIndex;
    private final RecordsByAssignment<Supplement> supplementIndex;
    private final RecordsByAssignment<StudentProgress> progressIndex;
    private final InstantSource time;

    public AssignmentStore(ReplicatedStore store, InstantSource time) throws IOException {
        assignments = store.map(ASSIGNMENTS);
        work = store.map(WORK);
        deliveries = store.map(DELIVERIES);
        files = store.map(FILES);
        courses = store.map(COURSES);
        scheduled = store.map(SCHEDULED);
        supplements = store.map(SUPPLEMENTS);
        progress = store.map(PROGRESS);
        workIndex = new RecordsByAssignment<>(work);
        supplementIndex = new RecordsByAssignment<>(supplements);
        progressIndex = new RecordsByAssignment<>(progress);
        this.time = time;
    }

    /// Returns the assignments that have not expired, including deleted and scheduled ones.
    Stream<Assignment> all() {
        Instant now = time.instant();
        return Stream.concat(assignments.all().keySet().stream(), scheduled.all().keySet().stream())
                .distinct()
                .flatMap(id -> find(id).stream())
                .filter(it -> now.isBefore(it.definition().expires()));
    }

    /// Returns the course's assignments, newest first.
    List<Assignment> ofCourse(String course) {
        return all().filter(it -> it.course().equals(course))
                .sorted(Comparator.comparing((Assignment it) -> it.definition().created())
                        .reversed())
                .toList();
    }

    Optional<Assignment> find(String id) {
        // One gateway may change a scheduled assignment while another one starts it.
        return Stream.concat(
                        assignments.get(id).stream(), scheduled.get(id).map(ScheduledAssignment::assignment).stream())
                .reduce(Assignment::merged);
    }

    /// Returns when the assignment will be handed out, or empty if it has started. A handout that started too
    /// early waits again.
    Optional<Instant> scheduledStart(Assignment assignment) {
        return waiting(assignment)
                .map(it -> it.start().value())
                .or(() -> missedPostponement(assignment).filter(time.instant()::isBefore));
    }

    /// Returns the new start, if the handout was postponed while a gateway that was out of contact started it.
    Optional<Instant> missedPostponement(Assignment assignment) {
        return scheduled
                .get(assignment.id())
                .filter(it -> assignments.get(assignment.id()).isPresent() && it.startedEarly(time.instant()))
                .map(it -> it.start().value());
    }

    /// Returns whether the handout has ever had a start time, even if that time has passed.
    boolean wasScheduled(Assignment assignment) {
        return scheduled.get(assignment.id()).isPresent();
    }

    private Optional<ScheduledAssignment> waiting(Assignment assignment) {
        return scheduled
                .get(assignment.id())
                .filter(_ -> assignments.get(assignment.id()).isEmpty());
    }

    void schedule(Assignment assignment, Instant start) throws IOException {
        scheduled.update(
                assignment.id(),
                known -> new ScheduledAssignment(
                        assignment,
                        known.map(ScheduledAssignment::start)
                                .orElse(Latest.initial(Instant.EPOCH))
                                .setAt(time.instant(), start, scheduled.writer()),
                        null));
        scheduled.awaitReplication();
    }

    /// Checks the start under the map's lock, because a postponement may just be arriving.
    void startIfDue(Assignment assignment) throws WriteRefused {
        Instant now = time.instant();
        ScheduledAssignment next =
                scheduled.enforce(assignment.id(), known -> known.orElseThrow().startedIfDue(now));
        if (next.isDue(now)) assignments.enforce(assignment.id(), _ -> current(assignment));
    }

    private Assignment current(Assignment assignment) {
        return find(assignment.id()).orElse(assignment);
    }

    private Function<Optional<ScheduledAssignment>, ScheduledAssignment> whileScheduled(
            BiFunction<Assignment, String, Assignment> change) {
        return known -> known.map(it -> it.with(change.apply(it.assignment(), scheduled.writer())))
                .orElseThrow();
    }

    boolean isDeleted(Assignment assignment) {
        return find(assignment.id()).map(Assignment::deleted).orElse(true);
    }

    /// Saves the assignment if it is new, and applies a change to its current state.
    /// @param change also receives this node's writer ID
    Assignment change(Assignment assignment, BiFunction<Assignment, String, Assignment> change) throws IOException {
        if (waiting(assignment).isPresent()) {
            scheduled.update(assignment.id(), whileScheduled(change));
            scheduled.awaitReplication();
        } else {
            assignments.update(assignment.id(), _ -> change.apply(current(assignment), assignments.writer()));
            assignments.awaitReplication();
        }
        return current(assignment);
    }

    /// Like [#change], but also works if this node's disk is full, which must not prevent a collection.
    void recordProgress(Assignment assignment, BiFunction<Assignment, String, Assignment> change) throws WriteRefused {
        if (waiting(assignment).isPresent()) {
            scheduled.enforce(assignment.id(), whileScheduled(change));
            scheduled.awaitReplication();
        } else {
            assignments.enforce(assignment.id(), _ -> change.apply(current(assignment), assignments.writer()));
            assignments.awaitReplication();
        }
    }

    StudentWork workOf(Assignment assignment, AccountId student) {
        return work.get(key(assignment, student))
                .orElseGet(() -> StudentWork.empty(assignment.definition().expires()));
    }

    /// Records what has already happened to a student's files, even if this node's disk is full.
    void changeWork(Assignment assignment, AccountId student, BiFunction<StudentWork, String, StudentWork> change)
            throws WriteRefused {
        work.enforce(key(assignment, student), _ -> change.apply(workOf(assignment, student), work.writer()));
    }

    void awaitWorkReplication() {
        work.awaitReplication();
        progress.awaitReplication();
    }

    /// Includes the students who have left the course or were removed.
    List<AccountId> allStudents(Assignment assignment) {
        return workIndex
                .keysOf(assignment)
                .map(key -> new AccountId(key.substring(key.indexOf('/') + 1)))
                .toList();
    }

    /// Includes the students who have left the course or were removed.
    Stream<StudentProgress> allProgress(Assignment assignment) {
        return progressIndex.of(assignment);
    }

    StudentProgress progressOf(Assignment assignment, AccountId student) {
        return progress.get(key(assignment, student)).orElseGet(() -> StudentProgress.empty(assignment.definition()));
    }

    /// Records what has already happened to a student's files, even if this node's disk is full.
    void changeProgress(
            Assignment assignment, AccountId student, BiFunction<StudentProgress, String, StudentProgress> change)
            throws WriteRefused {
        progress.enforce(
                key(assignment, student), _ -> change.apply(progressOf(assignment, student), progress.writer()));
    }

    void extend(Assignment assignment, AccountId student, Assignment.Deadline deadline) throws IOException {
        progress.update(
                key(assignment, student),
                _ -> progressOf(assignment, student).withExtension(deadline, time.instant(), progress.writer()));
        progress.awaitReplication();
    }

    /// Returns the corrections and the feedback, oldest first.
    List<Supplement> supplementsOf(Assignment assignment) {
        return supplementIndex
                .of(assignment)
                .sorted(Comparator.comparing(Supplement::created))
                .toList();
    }

    List<Supplement> correctionsOf(Assignment assignment) {
        return supplementsOf(assignment).stream().filter(Supplement::corrects).toList();
    }

    void add(Assignment assignment, Supplement supplement) throws IOException {
        supplements.update(assignment.id() + "/" + supplement.id(), _ -> supplement);
        supplements.awaitReplication();
    }

    /// COMPAT(0.10.0): Returns empty before the handout, and for a handout by Carrel 0.10.0.
    Optional<Delivery> deliveryOf(Assignment assignment, AccountId student) {
        return deliveries.get(key(assignment, student));
    }

    void recordDelivery(Assignment assignment, AccountId student, Delivery delivery) throws WriteRefused {
        deliveries.enforce(key(assignment, student), _ -> delivery);
    }

    StoredFile stateOf(CourseFile file) {
        return files.get(file.key())
                .orElseGet(() -> StoredFile.unknown(file.assignment().expires()));
    }

    void changeFile(CourseFile file, BiFunction<StoredFile, String, StoredFile> change) throws WriteRefused {
        files.enforce(file.key(), _ -> change.apply(stateOf(file), files.writer()));
    }

    /// Returns the courses that have ever had files, by their IDs.
    Map<String, StoredCourse> courses() {
        return courses.all();
    }

    void recordCourse(String id, StoredCourse course) throws WriteRefused {
        courses.enforce(id, _ -> course);
    }

    /// @param listener is called for every existing assignment and every change; must not block
    void subscribe(Runnable listener) {
        assignments.subscribe((_, _) -> listener.run());
        scheduled.subscribe((_, _) -> listener.run());
        supplements.subscribe((_, _) -> listener.run());
    }

    static String key(Assignment assignment, AccountId student) {
        return assignment.id() + "/" + student;
    }
}
