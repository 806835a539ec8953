package org.carrel.base.audit;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.domain.user.Owner;

/// A query for audit log entries, which are returned newest first.
/// @param user the user who performed the action or was affected by it
/// @param eventTypes the text forms of the `Audit.EventType` values to include, or empty for all
/// @param from the earliest time, inclusive
/// @param before the latest position, exclusive
/// @param limit the maximum number of entries, from 1 to `MAX_LIMIT`
public record AuditQuery(Optional<Owner> user, Set<String> eventTypes, Instant from, Mark before, int limit) {
    public static final int MAX_LIMIT = 500;
    /// The fields in which an entry names the affected user.
    private static final List<String> AFFECTED_USER_FIELDS = List.of("user", "owner", "to");

    public AuditQuery {
        require(limit >= 1 && limit <= MAX_LIMIT, "an audit log query must request 1 to " + MAX_LIMIT + " entries");
        eventTypes = Set.copyOf(eventTypes);
    }

    public AuditQuery endingBefore(Mark end) {
        return new AuditQuery(user, eventTypes, from, end, limit);
    }

    public boolean matches(AuditLine line) {
        return !line.mark().time().isBefore(from)
                && line.mark().isBefore(before)
                && (eventTypes.isEmpty() || eventTypes.contains(line.what()))
                && user.filter(it -> !mentions(line, it.value())).isEmpty();
    }

    private static boolean mentions(AuditLine line, String name) {
        return line.who().equals(name)
                || AFFECTED_USER_FIELDS.stream().map(line.more()::get).anyMatch(name::equals);
    }
}
