package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;

/// The extensions of one assignment. When an extension ends, only its students are collected.
/// @param ends each time at which an extension ends, with the students who have it
record DeadlineExtensions(AssignmentStore store, Assignment assignment, Map<Instant, List<CourseMember>> ends) {
    static DeadlineExtensions of(CourseStorage storage, Assignment assignment) {
        Map<Instant, List<CourseMember>> ends = new TreeMap<>();
        for (CourseMember student : storage.rosters().students(assignment.course()))
            storage.store()
                    .progressOf(assignment, student.account())
                    .extensionOf(assignment)
                    .ifPresent(end ->
                            ends.computeIfAbsent(end, _ -> new ArrayList<>()).add(student));
        return new DeadlineExtensions(storage.store(), assignment, ends);
    }

    /// Returns the assignment's collections, followed by those that extensions have made due by this time.
    List<WorkCollection> collectionsAt(Instant now) {
        List<WorkCollection> all = new ArrayList<>(assignment.collectionsAt(now));
        ends.forEach((end, students) -> {
            AccountId grantor = store.progressOf(assignment, students.getFirst().account())
                    .extension()
                    .value()
                    .setBy();
            WorkCollection due = WorkCollection.pending(end, grantor);
            if (!end.isAfter(now) && !assignment.collections().containsKey(due.id())) all.add(due);
        });
        return all;
    }

    /// Returns empty for a collection of the whole class.
    Optional<List<CourseMember>> studentsOf(WorkCollection collection) {
        return Optional.ofNullable(ends.get(collection.due()));
    }

    List<WorkCollection> classCollectionsAt(Instant now) {
        return assignment.collectionsAt(now).stream()
                .filter(it -> studentsOf(it).isEmpty())
                .toList();
    }
}
