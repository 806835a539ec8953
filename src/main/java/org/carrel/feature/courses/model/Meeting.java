package org.carrel.feature.courses.model;

import java.time.Instant;
import org.carrel.domain.app.WarmSessionRules;

/// One occurrence of a course.
public record Meeting(Instant from, Instant until) {
    public boolean overlaps(Meeting other) {
        return from.isBefore(other.until) && other.from.isBefore(until);
    }

    /// Returns whether the meeting is in progress or begins within `WarmSessionRules.LEAD_TIME`.
    public boolean isOpen(Instant now) {
        return !now.isBefore(from.minus(WarmSessionRules.LEAD_TIME)) && now.isBefore(until);
    }
}
