package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.carrel.domain.user.AccountId;
import org.jspecify.annotations.Nullable;

/// One collection of the students' work, which produces one archive. The component names are stored and must not
/// change.
/// @param due the deadline, or the time of the request
/// @param recipient the staff member who receives a copy of the archive
/// @param finished when the archive was complete, or null until then
/// @param problem why the last attempt failed, or an empty string
public record WorkCollection(
        Instant due, AccountId recipient, @Nullable Instant finished, String problem) {
    private static final DateTimeFormatter ID_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    static WorkCollection pending(Instant due, AccountId recipient) {
        return new WorkCollection(due, recipient, null, "");
    }

    /// Every gateway derives the same ID from a deadline, and thus the same name for the archive.
    String id() {
        return ID_FORMAT.format(due);
    }

    boolean hasArchive() {
        return finished != null;
    }
}
