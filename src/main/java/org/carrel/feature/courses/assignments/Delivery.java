package org.carrel.feature.courses.assignments;

import java.time.Instant;

/// The versions of a student's home that are known to have received a handout. The component names are stored and must
/// not change.
/// @param first the version that received the handout first
/// @param checked the newest version that was checked
/// @param wasRepeated whether a version lacked the handout, which was then sent again
public record Delivery(Instant expires, HomeVersion first, HomeVersion checked, boolean wasRepeated) {
    Delivery merged(Delivery other) {
        return new Delivery(
                expires, first.min(other.first), checked.max(other.checked), wasRepeated || other.wasRepeated);
    }
}
