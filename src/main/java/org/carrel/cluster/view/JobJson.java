package org.carrel.cluster.view;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.carrel.domain.app.Job;
import org.carrel.domain.app.Selection;
import org.jspecify.annotations.Nullable;

/// A job in session records, in the history and in messages between nodes.
public record JobJson(
        @Nullable List<String> command, @Nullable String directory, long timeLimitSeconds) {
    public static @Nullable JobJson of(Selection selection) {
        return selection
                .job()
                .map(it ->
                        new JobJson(it.command(), it.directory(), it.timeLimit().toSeconds()))
                .orElse(null);
    }

    public static Optional<Job> read(@Nullable JobJson json) {
        return Optional.ofNullable(json).map(JobJson::toJob);
    }

    /// @throws IllegalArgumentException if a value is missing or invalid
    public Job toJob() {
        if (command == null || command.stream().anyMatch(Objects::isNull))
            throw new IllegalArgumentException(
                    "the command must be a list of strings, such as [\"Rscript\", \"fit.R\"]");
        return new Job(command, directory == null ? "" : directory, Duration.ofSeconds(timeLimitSeconds));
    }
}
