package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.stream.Stream;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.HomePath;

/// An assignment's handout, or one of its supplements or archives.
/// @param path the path in the course's storage, and also in a staff member's home
/// @param requester the staff member who handed out or collected
record CourseFile(Assignment.Definition assignment, HomePath path, AccountId requester, Kind kind) {
    enum Kind {
        HANDOUT,
        CORRECTION,
        FEEDBACK,
        ARCHIVE
    }

    static CourseFile handout(Assignment.Definition assignment) {
        return new CourseFile(assignment, assignment.handoutFolder(), assignment.author(), Kind.HANDOUT);
    }

    static CourseFile supplement(Assignment assignment, Supplement supplement) {
        Kind kind = supplement.corrects() ? Kind.CORRECTION : Kind.FEEDBACK;
        String name = (supplement.corrects() ? "/correction-" : "/feedback-") + supplement.id();
        return new CourseFile(
                assignment.definition(),
                new HomePath(assignment.definition().staffFolder() + name),
                supplement.author(),
                kind);
    }

    static CourseFile archive(Assignment assignment, WorkCollection collection) {
        return new CourseFile(
                assignment.definition(),
                assignment.definition().archivePath(collection),
                collection.recipient(),
                Kind.ARCHIVE);
    }

    static Stream<CourseFile> archives(Assignment assignment) {
        return assignment.collectionsAt(Instant.MIN).stream()
                .filter(WorkCollection::hasArchive)
                .map(it -> archive(assignment, it));
    }

    boolean isFolder() {
        return kind != Kind.ARCHIVE;
    }

    FolderLimit limit() {
        return kind == Kind.FEEDBACK ? FolderLimit.FEEDBACK : FolderLimit.HANDOUT;
    }

    /// Returns the empty folder that a home gets after all files of this folder.
    HomePath marker() {
        return new HomePath(assignment.handoutMarker().value() + (kind == Kind.HANDOUT ? "" : "-" + path.name()));
    }

    String course() {
        return assignment.course();
    }

    String key() {
        return assignment.id() + "/" + path.name();
    }
}
