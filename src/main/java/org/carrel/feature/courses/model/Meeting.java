package org.carrel.feature.courses.model;

import java.time.Instant;
import org.carrel.domain.app.Warm;

/// One time that a course takes place.
public record Meeting(Instant from, Instant until) {
    public boolean overlaps(Meeting other) {
        return from.isBefore(other.until) && other.from.isBefore(until);
    }

    /// Sessions are made ready for it, or its people are there.
    public boolean isOpen(Instant now) {
        return !now.isBefore(from.minus(Warm.LEAD)) && now.isBefore(until);
    }
}
