package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.jspecify.annotations.Nullable;

/// An assignment that is handed out later. COMPAT(0.10.0): It enters the record type of assignments only at its start,
/// because Carrel 0.10.0 would hand it out at once. The component names are stored and must not change.
/// @param usedStart the earliest start on which a gateway has acted. COMPAT(0.17.0): Carrel 0.17.0 does not record it
public record ScheduledAssignment(
        Assignment assignment,
        Latest<Instant> start,
        @Nullable Instant usedStart) implements Dependent {
    ScheduledAssignment with(Assignment next) {
        return new ScheduledAssignment(next, start, usedStart);
    }

    boolean isDue(Instant now) {
        return !start.value().isAfter(now);
    }

    ScheduledAssignment startedIfDue(Instant now) {
        return isDue(now) ? new ScheduledAssignment(assignment, start, start.value()) : this;
    }

    /// Returns whether the gateway that started the handout had not received a postponement.
    boolean startedEarly(Instant now) {
        return start.value().isAfter(usedStart == null ? now : usedStart);
    }

    ScheduledAssignment merged(ScheduledAssignment other) {
        return new ScheduledAssignment(
                assignment.merged(other.assignment), start.merged(other.start), earlier(usedStart, other.usedStart));
    }

    private static @Nullable Instant earlier(@Nullable Instant one, @Nullable Instant other) {
        if (one == null) return other;
        return other == null || one.isBefore(other) ? one : other;
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return assignment.deleted() ? Map.of() : Map.of("start", start, "deadline", assignment.deadline());
    }

    @Override
    public Optional<String> displayName() {
        return assignment.displayName();
    }

    @Override
    public List<String> ownerIds(String key) {
        return assignment.ownerIds(key);
    }

    @Override
    public boolean wasDeleted() {
        return assignment.deleted();
    }
}
