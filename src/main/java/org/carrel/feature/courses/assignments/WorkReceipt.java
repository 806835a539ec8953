package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one collection took from one student. The component names are stored and must not change.
/// @param time when the student's folder was read
/// @param outcome `complete`, `incomplete` if files were left out or cut off, `missing` if there was no folder, or
///     `failed` if the folder could not be read
/// @param replicaTime the time of the replica that was read because the student's node was down
/// @param names the paths of the first files
/// @param afterFailover true if a node has failed, and the folder may therefore lack work that the student saved
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkReceipt(
        Instant time,
        String outcome,
        @Nullable Instant replicaTime,
        int files,
        long bytes,
        List<String> names,
        @Nullable Boolean afterFailover) {
    static final String COMPLETE = "complete";
    static final String INCOMPLETE = "incomplete";
    static final String MISSING = "missing";
    static final String FAILED = "failed";

    boolean wasRead() {
        return outcome.equals(COMPLETE) || outcome.equals(INCOMPLETE);
    }

    WorkReceipt withoutNames() {
        return new WorkReceipt(time, outcome, replicaTime, files, bytes, List.of(), afterFailover);
    }
}
