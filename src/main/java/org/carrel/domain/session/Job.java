package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.text.Message;

/// The command that a session runs in place of its app's editor (docs/adr/0122).
/// @param command the program and its arguments. No shell interprets them
/// @param directory the working directory, which is absolute or relative to the home. An empty string means the home
/// @param timeLimit how long the command may run. Time in a queue does not count
public record Job(List<String> command, String directory, Duration timeLimit) implements Purpose {
    /// The kind of a job's session. It has no driver, so a job is never proxied or suspended like an editor.
    public static final KindId KIND = new KindId("job");

    public static final Message NOT_ALLOWED =
            Message.of("start.no-jobs", "this app does not run jobs; choose another editor, or ask an administrator");
    public static final Duration DEFAULT_TIME_LIMIT = Duration.ofDays(1);
    public static final Duration MAX_TIME_LIMIT = Duration.ofDays(7);
    private static final int MAX_COMMAND_LENGTH = 4096;
    private static final int MAX_DIRECTORY_LENGTH = 1024;

    public Job {
        command = List.copyOf(command);
        require(
                !command.isEmpty()
                        && !command.getFirst().isBlank()
                        && !command.getFirst().startsWith("-"),
                "the command must start with the name of a program");
        require(
                isText(String.join(" ", command), MAX_COMMAND_LENGTH),
                "the command must be text of at most " + MAX_COMMAND_LENGTH + " characters; put longer code in a file");
        require(
                isText(directory, MAX_DIRECTORY_LENGTH),
                "the directory must be a path of at most " + MAX_DIRECTORY_LENGTH + " characters");
        require(
                timeLimit.toSeconds() >= 1 && timeLimit.compareTo(MAX_TIME_LIMIT) <= 0,
                "the time limit must be between 1 s and " + DurationFormat.format(MAX_TIME_LIMIT));
    }

    /// A job has no idle timeout and never sleeps.
    public IdlePolicy idlePolicy() {
        return new IdlePolicy(
                Optional.empty(), Duration.ZERO, Optional.of(timeLimit), false, Optional.empty(), Optional.empty());
    }

    public Message timeLimitMessage() {
        return Message.of(
                "end.job-time-limit", "the job reached its time limit of {time}", DurationFormat.message(timeLimit));
    }

    private static boolean isText(String text, int maxLength) {
        return text.indexOf(0) < 0
                && text.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE)
                && text.length() <= maxLength;
    }
}
