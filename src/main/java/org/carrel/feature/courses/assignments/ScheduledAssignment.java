package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;

/// An assignment that is handed out later. It enters the record type of assignments only at its start, because Carrel
/// 0.10.0 would hand it out at once. The component names are stored and must not change.
public record ScheduledAssignment(Assignment assignment, Latest<Instant> start) implements Edited {
    ScheduledAssignment merged(ScheduledAssignment other) {
        return new ScheduledAssignment(assignment.merged(other.assignment), start.merged(other.start));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return assignment.deleted() ? Map.of() : Map.of("start", start, "deadline", assignment.deadline());
    }

    @Override
    public Optional<String> displayName() {
        return assignment.displayName();
    }
}
