package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.AccountId;

/// The assignments and the students' receipts in the replicated store. Only gateways read and write them.
public final class AssignmentStore {
    private static final int MAX_ASSIGNMENTS = 10_000;
    private static final int MAX_STUDENT_RECORDS = 200_000;
    private static final int MAX_FILES = MAX_ASSIGNMENTS * (Assignment.MAX_COLLECTIONS + 1);
    private static final int MAX_COURSES = 50_000;

    private static final RecordType<Assignment> ASSIGNMENTS = RecordType.of(
                    "assignments", Assignment.class, Assignment::merged, MAX_ASSIGNMENTS)
            .keptUntil(it -> it.definition().expires());
    private static final RecordType<StudentWork> WORK = RecordType.of(
                    "student-work", StudentWork.class, StudentWork::merged, MAX_STUDENT_RECORDS)
            .keptUntil(StudentWork::expires);
    // These are separate types, because Carrel 0.10.0 would drop new fields from the types above.
    private static final RecordType<Delivery> DELIVERIES = RecordType.of(
                    "handout-deliveries", Delivery.class, Delivery::merged, MAX_STUDENT_RECORDS)
            .keptUntil(Delivery::expires);
    private static final RecordType<StoredFile> FILES = RecordType.of(
                    "course-files", StoredFile.class, StoredFile::merged, MAX_FILES)
            .keptUntil(StoredFile::expires);
    private static final RecordType<StoredCourse> COURSES =
            RecordType.of("course-storage", StoredCourse.class, StoredCourse::merged, MAX_COURSES);

    private final ReplicatedMap<Assignment> assignments;
    private final ReplicatedMap<StudentWork> work;
    private final ReplicatedMap<Delivery> deliveries;
    private final ReplicatedMap<StoredFile> files;
    private final ReplicatedMap<StoredCourse> courses;
    private final InstantSource time;

    public AssignmentStore(ReplicatedStore store, InstantSource time) throws IOException {
        assignments = store.map(ASSIGNMENTS);
        work = store.map(WORK);
        deliveries = store.map(DELIVERIES);
        files = store.map(FILES);
        courses = store.map(COURSES);
        this.time = time;
    }

    /// Returns the assignments that have not expired, including deleted ones.
    Stream<Assignment> all() {
        Instant now = time.instant();
        return assignments.all().values().stream()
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
        return assignments.get(id);
    }

    boolean isDeleted(Assignment assignment) {
        return find(assignment.id()).map(Assignment::deleted).orElse(true);
    }

    /// Saves the assignment if it is new, and applies a change to its current state.
    /// @param change also receives this node's writer ID
    Assignment change(Assignment assignment, BiFunction<Assignment, String, Assignment> change) throws IOException {
        Assignment changed = assignments.update(
                assignment.id(), known -> change.apply(known.orElse(assignment), assignments.writer()));
        assignments.awaitReplication();
        return changed;
    }

    /// Like [#change], but also works if this node's disk is full, which must not prevent a collection.
    void recordProgress(Assignment assignment, BiFunction<Assignment, String, Assignment> change) throws WriteRefused {
        assignments.enforce(assignment.id(), known -> change.apply(known.orElse(assignment), assignments.writer()));
        assignments.awaitReplication();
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
    }

    /// Returns empty before the handout, and for a handout by Carrel 0.10.0.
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
    }

    static String key(Assignment assignment, AccountId student) {
        return assignment.id() + "/" + student;
    }
}
