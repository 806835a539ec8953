package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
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
    private static final int MAX_HOLDERS = 20_000;

    private static final RecordType<Assignment> ASSIGNMENTS = RecordType.of(
                    "assignments", Assignment.class, Assignment::merged, MAX_ASSIGNMENTS)
            .keptUntil(it -> it.definition().expires());
    private static final RecordType<StudentWork> WORK = RecordType.of(
                    "student-work", StudentWork.class, StudentWork::merged, MAX_STUDENT_RECORDS)
            .keptUntil(StudentWork::expires);
    /// The accounts that have received an archive, which outlives its assignment. The value is always true.
    private static final RecordType<Boolean> HOLDERS =
            RecordType.of("collection-holders", Boolean.class, Boolean::logicalOr, MAX_HOLDERS);

    private final ReplicatedMap<Assignment> assignments;
    private final ReplicatedMap<StudentWork> work;
    private final ReplicatedMap<Boolean> holders;
    private final InstantSource time;

    public AssignmentStore(ReplicatedStore store, InstantSource time) throws IOException {
        assignments = store.map(ASSIGNMENTS);
        work = store.map(WORK);
        holders = store.map(HOLDERS);
        this.time = time;
    }

    /// Starts recording the holders of archives, including the archives that an earlier version has collected.
    void trackHolders() {
        assignments.subscribe((_, assignment) -> {
            for (WorkCollection collection : assignment.collectionsAt(time.instant()))
                if (collection.hasArchive())
                    holders.merge(Map.of(collection.recipient().value(), true));
        });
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

    /// Returns the accounts that have or are about to receive an archive. Deleting an assignment or its course leaves
    /// the archives in place.
    Set<AccountId> archiveHolders() {
        Stream<AccountId> current = all().flatMap(assignment -> assignment.collectionsAt(time.instant()).stream()
                        .filter(it -> it.hasArchive() || !assignment.deleted()))
                .map(WorkCollection::recipient);
        return Stream.concat(current, holders.all().keySet().stream().map(AccountId::new))
                .collect(Collectors.toSet());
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

    /// @param listener is called for every existing assignment and every change; must not block
    void subscribe(Runnable listener) {
        assignments.subscribe((_, _) -> listener.run());
    }

    static String key(Assignment assignment, AccountId student) {
        return assignment.id() + "/" + student;
    }
}
