package org.carrel.cluster.view;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.carrel.domain.session.Job;
import org.jspecify.annotations.Nullable;

/// A job in session records, in the history and in messages between nodes.
public record JobJson(
        @Nullable List<String> command, @Nullable String directory, long timeLimitSeconds) {
    /// @throws IllegalArgumentException if a value is missing or invalid
    public Job toJob() {
        if (command == null || command.stream().anyMatch(Objects::isNull))
            throw new IllegalArgumentException(
                    "the command must be a list of strings, such as [\"Rscript\", \"fit.R\"]");
        return new Job(command, directory == null ? "" : directory, Duration.ofSeconds(timeLimitSeconds));
    }
}
