package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.stream.Stream;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.HomePath;

/// An assignment's handout, or one of its archives.
/// @param path the path in the course's storage, and also in a staff member's home
/// @param requester the staff member who handed out or collected
record CourseFile(Assignment.Definition assignment, HomePath path, AccountId requester, boolean isHandout) {
    static CourseFile handout(Assignment.Definition assignment) {
        return new CourseFile(assignment, assignment.handoutFolder(), assignment.author(), true);
    }

    static CourseFile archive(Assignment assignment, WorkCollection collection) {
        return new CourseFile(
                assignment.definition(),
                assignment.definition().archivePath(collection),
                collection.recipient(),
                false);
    }

    static Stream<CourseFile> archives(Assignment assignment) {
        return assignment.collectionsAt(Instant.MIN).stream()
                .filter(WorkCollection::hasArchive)
                .map(it -> archive(assignment, it));
    }

    String course() {
        return assignment.course();
    }

    String key() {
        return assignment.id() + "/" + path.name();
    }
}
