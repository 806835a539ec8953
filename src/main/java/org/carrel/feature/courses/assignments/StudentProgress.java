package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.jspecify.annotations.Nullable;

/// COMPAT(0.10.0): The state of one assignment for one student, as far as Carrel 0.10.0 would drop it from
/// [StudentWork]. The component names are stored and must not change.
/// @param changes what each collection found, by the collection's ID
/// @param received the newest version of the student's home that has each supplement, by the supplement's ID
/// @param problem why the last attempt to deliver a supplement failed, or an empty string
public record StudentProgress(
        Instant expires,
        Latest<Assignment.Deadline> extension,
        Map<String, Latest<WorkChanges>> changes,
        Map<String, HomeVersion> received,
        Latest<String> problem)
        implements Dependent {
    public StudentProgress {
        changes = Map.copyOf(changes);
        received = Map.copyOf(received);
    }

    static StudentProgress empty(Assignment.Definition assignment) {
        return new StudentProgress(
                assignment.expires(),
                Latest.initial(new Assignment.Deadline(null, assignment.author())),
                Map.of(),
                Map.of(),
                Latest.initial(""));
    }

    /// An extension has no effect once the class's deadline has been removed, or moved beyond it.
    Optional<Instant> extensionOf(Assignment assignment) {
        Instant common = assignment.deadline().value().time();
        return Optional.ofNullable(extension.value().time()).filter(it -> common != null && it.isAfter(common));
    }

    @Nullable
    Instant deadlineOf(Assignment assignment) {
        return extensionOf(assignment).orElse(assignment.deadline().value().time());
    }

    WorkChanges changesIn(WorkCollection collection) {
        Latest<WorkChanges> found = changes.get(collection.id());
        return found == null ? WorkChanges.UNKNOWN : found.value();
    }

    StudentProgress withExtension(Assignment.Deadline next, Instant now, String writer) {
        return new StudentProgress(expires, extension.setAt(now, next, writer), changes, received, problem);
    }

    StudentProgress withChanges(WorkCollection collection, WorkChanges found, String writer) {
        Map<String, Latest<WorkChanges>> all = new HashMap<>(changes);
        all.merge(collection.id(), new Latest<>(1, writer, found), (known, _) -> known.set(found, writer));
        return new StudentProgress(expires, extension, all, received, problem);
    }

    StudentProgress withReceived(String supplement, HomeVersion home) {
        return merged(new StudentProgress(expires, extension, changes, Map.of(supplement, home), problem));
    }

    StudentProgress withProblem(String reason, String writer) {
        return new StudentProgress(expires, extension, changes, received, problem.set(reason, writer));
    }

    StudentProgress merged(StudentProgress other) {
        Map<String, Latest<WorkChanges>> allChanges = new HashMap<>(changes);
        other.changes.forEach((id, found) -> allChanges.merge(id, found, Latest::merged));
        Map<String, HomeVersion> allReceived = new HashMap<>(received);
        other.received.forEach((id, home) -> allReceived.merge(id, home, HomeVersion::max));
        return new StudentProgress(
                expires, extension.merged(other.extension), allChanges, allReceived, problem.merged(other.problem));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("extension", extension);
    }
}
