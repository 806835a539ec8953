package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.feature.courses.api.CourseMember;
import org.jspecify.annotations.Nullable;

/// An assignment. The staff sees the state of all students, and a student sees only their own.
/// @param folder the assignment's folder in each student's home directory
/// @param deleted whether the assignment was deleted. Students still see what was collected from them
/// @param handedOut the number of students who have received the handout
/// @param waiting the students who have not received the handout yet
/// @param collections the collections, newest first
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AssignmentInfo(
        String id,
        String name,
        String folder,
        @Nullable Instant deadline,
        boolean deleted,
        int handedOut,
        List<WaitingStudent> waiting,
        List<CollectionInfo> collections) {
    /// @param problem why the last attempt to hand out failed, or an empty string
    public record WaitingStudent(String user, String name, String problem) {}

    /// @param finished when the archive was complete
    /// @param problem why the last attempt to collect failed, or an empty string
    /// @param storageProblem why the finished archive is not in the course's storage
    /// @param copyProblem why the finished archive has not been copied to a staff member's home
    /// @param collected the number of students whose folder was read
    /// @param receipts a student's own receipt. For the staff, the receipts that are not complete or are from a
    ///     replica
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record CollectionInfo(
            String id,
            Instant due,
            @Nullable Instant finished,
            String problem,
            @Nullable String storageProblem,
            @Nullable String copyProblem,
            int collected,
            List<StudentReceipt> receipts) {}

    /// A receipt with the student's user name and real name.
    public record StudentReceipt(String user, String name, WorkReceipt receipt) {}

    /// @param students the students whom the reader may see
    static AssignmentInfo of(
            Assignment assignment,
            List<CourseMember> students,
            boolean forStaff,
            CourseStorage storage,
            Handouts handouts,
            Instant now) {
        AssignmentStore store = storage.store();
        Map<CourseMember, StudentWork> work = new LinkedHashMap<>();
        students.forEach(student -> work.put(student, store.workOf(assignment, student.account())));
        List<WaitingStudent> waiting = new ArrayList<>();
        work.forEach((student, state) -> {
            if (!handouts.isDelivered(assignment, student.account()))
                waiting.add(new WaitingStudent(
                        student.user().value(), student.name(), state.problem().value()));
        });
        List<CollectionInfo> collections = assignment.collectionsAt(now).stream()
                .map(it -> describe(it, CourseFile.archive(assignment, it), storage, work, forStaff))
                .filter(it -> forStaff || !it.receipts().isEmpty())
                .toList();
        return new AssignmentInfo(
                assignment.id(),
                assignment.definition().name(),
                assignment.definition().studentFolder().value(),
                assignment.deadline().value().time(),
                assignment.deleted(),
                students.size() - waiting.size(),
                waiting,
                collections);
    }

    private static CollectionInfo describe(
            WorkCollection collection,
            CourseFile archive,
            CourseStorage storage,
            Map<CourseMember, StudentWork> work,
            boolean forStaff) {
        StoredFile stored = storage.store().stateOf(archive);
        String message = stored.problem().value().message();
        String problem = forStaff && !message.isEmpty() ? message : null;
        List<StudentReceipt> receipts = new ArrayList<>();
        work.forEach((student, state) -> state.receipt(collection)
                .filter(_ -> collection.hasArchive() && !stored.isLost())
                .map(it -> forStaff ? it.withoutNames() : it)
                .ifPresent(it -> receipts.add(new StudentReceipt(student.user().value(), student.name(), it))));
        int collected = (int) receipts.stream()
                .map(it -> it.receipt().outcome())
                .filter(Set.of(WorkReceipt.COMPLETE, WorkReceipt.INCOMPLETE)::contains)
                .count();
        if (forStaff)
            receipts.removeIf(it -> it.receipt().outcome().equals(WorkReceipt.COMPLETE)
                    && it.receipt().replicaTime() == null);
        return new CollectionInfo(
                collection.id(),
                collection.due(),
                collection.finished(),
                forStaff ? collection.problem() : "",
                storage.lacks(archive) ? problem : null,
                storage.lacks(archive) || stored.holder() != null ? null : problem,
                collected,
                receipts);
    }
}
