package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A folder to hand out.
/// @param name the assignment's name, of at most 80 characters
/// @param folder the folder's path in your home directory
/// @param deadline when to collect the students' work; by default, it is only collected on request
/// @param start when to hand out the folder; by default, now
/// @param confirm the code from the error `unconfirmed-files`, to send the files that the error lists
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AssignmentRequest(
        String name,
        String folder,
        @Nullable Instant deadline,
        @Nullable Instant start,
        @Nullable String confirm) {
    public AssignmentRequest(String name, String folder, @Nullable Instant deadline, @Nullable Instant start) {
        this(name, folder, deadline, start, null);
    }
}
