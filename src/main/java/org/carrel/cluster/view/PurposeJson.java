package org.carrel.cluster.view;

import java.time.Instant;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionKey;
import org.jspecify.annotations.Nullable;

/// The fields that hold a purpose in session records, in the history and in messages between nodes. They are
/// stored beside the other fields, and are absent if the session's key implies the purpose.
public record PurposeJson(
        @Nullable Instant unopenedUntil, @Nullable JobJson job) {
    public static PurposeJson of(Purpose purpose) {
        return switch (purpose) {
            case Purpose.Early(var until) -> new PurposeJson(until, null);
            case Job(var command, var directory, var limit) ->
                new PurposeJson(null, new JobJson(command, directory, limit.toSeconds()));
            case Purpose.Interactive _,
                    Purpose.Warm _,
                    Purpose.Shared _,
                    Purpose.ForkParent _,
                    Purpose.Replica _,
                    Purpose.ApiProcess _ -> new PurposeJson(null, null);
        };
    }

    /// @throws IllegalArgumentException if the job is invalid
    public Purpose toPurpose(SessionKey key) {
        if (job != null) return job.toJob();
        return unopenedUntil != null ? new Purpose.Early(unopenedUntil) : Purpose.of(key);
    }
}
