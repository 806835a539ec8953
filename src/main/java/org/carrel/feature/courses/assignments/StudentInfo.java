package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One student's row in an assignment.
/// @param deadline the student's own deadline
/// @param pending whether the handout, a correction or feedback has not arrived yet
/// @param problem why the last attempt to deliver those files failed, or an empty string
/// @param collections the collections that have the student's folder, newest first
/// @param feedbackAt when the newest feedback that has arrived was returned
/// @param active true if the student has a live session of one of the course's apps
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StudentInfo(
        String user,
        String name,
        @Nullable Instant deadline,
        boolean extended,
        boolean pending,
        String problem,
        List<CollectedFolder> collections,
        @Nullable Instant feedbackAt,
        @Nullable Boolean active) {
    /// @param status `untouched`, `changed`, `late` or `unknown`
    public record CollectedFolder(String id, Instant time, String status) {}
}
