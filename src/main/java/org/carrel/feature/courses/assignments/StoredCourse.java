package org.carrel.feature.courses.assignments;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets administrators find a course's files after the course and its assignments are gone. The component names are
/// stored and must not change.
/// @param emptied the newest version of the course's storage from which all files were deleted, or null
public record StoredCourse(String title, @Nullable HomeVersion emptied) {
    StoredCourse merged(StoredCourse other) {
        return new StoredCourse(
                title.compareTo(other.title) >= 0 ? title : other.title,
                Stream.of(emptied, other.emptied)
                        .filter(Objects::nonNull)
                        .reduce(HomeVersion::max)
                        .orElse(null));
    }
}
