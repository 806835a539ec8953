package org.carrel.domain.session;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The form in which an `End` is stored and sent to other nodes.
/// @param kind `stopped`, `idle`, `exited`, `failed` or `lost`
/// @param text the actor or the cause, which may be empty for `exited`
/// @param status the exit status for `exited`, and 0 otherwise
/// @param lastLines the last lines of the log, if the session exited or failed
/// @param message the whole sentence with its key, if it has one
public record EndParts(
        String kind,
        String text,
        int status,
        List<String> lastLines,
        @Nullable Message message) {
    public EndParts {
        lastLines = List.copyOf(lastLines);
    }

    public static EndParts of(End end) {
        return switch (end) {
            case End.Stopped _ -> of("stopped", End.Stopped.PREFIX, end.message(), 0, List.of());
            case End.Idle _ -> of("idle", End.Idle.PREFIX, end.message(), 0, List.of());
            case End.Exited(var status, var lines, var cause) -> of("exited", "", cause, status, lines);
            case End.Failed(var cause, var lines) -> of("failed", "", cause, 0, lines);
            case End.Lost _ -> of("lost", End.Lost.PREFIX, end.message(), 0, List.of());
        };
    }

    private static EndParts of(String kind, String prefix, Message message, int status, List<String> lines) {
        return new EndParts(kind, message.text().substring(prefix.length()), status, lines, message.toField());
    }

    /// Converts this record to an `End`. A `kind` that only a newer Carrel version knows is treated as `lost`.
    public End end() {
        return switch (kind) {
            case "stopped" -> new End.Stopped(Message.read(End.Stopped.PREFIX + text, message));
            case "idle" -> new End.Idle(Message.read(End.Idle.PREFIX + text, message), Optional.empty());
            case "exited" -> new End.Exited(status, lastLines, Message.read(text, message));
            case "failed" -> new End.Failed(Message.read(text, message), lastLines);
            default -> new End.Lost(Message.read(End.Lost.PREFIX + text, message));
        };
    }
}
