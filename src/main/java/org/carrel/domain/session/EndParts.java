package org.carrel.domain.session;

import java.util.List;

/// The form in which an `End` is stored and sent to other nodes.
/// @param kind `stopped`, `idle`, `exited`, `failed` or `lost`
/// @param text the actor or the cause, which may be empty for `exited`
/// @param status the exit status for `exited`, and 0 otherwise
/// @param lastLines the last lines of the log, if the session exited or failed
public record EndParts(String kind, String text, int status, List<String> lastLines) {
    public EndParts {
        lastLines = List.copyOf(lastLines);
    }

    public static EndParts of(End end) {
        return switch (end) {
            case End.Stopped(var by, var _) -> new EndParts("stopped", by, 0, List.of());
            case End.Idle(var reason, var _) -> new EndParts("idle", reason, 0, List.of());
            case End.Exited(var status, var lines, var cause) -> new EndParts("exited", cause, status, lines);
            case End.Failed(var cause, var lines) -> new EndParts("failed", cause, 0, lines);
            case End.Lost(var how) -> new EndParts("lost", how, 0, List.of());
        };
    }

    /// Converts this record to an `End`. A `kind` that only a newer Carrel version knows is treated as `lost`.
    public End end() {
        return switch (kind) {
            case "stopped" -> new End.Stopped(text);
            case "idle" -> new End.Idle(text);
            case "exited" -> new End.Exited(status, lastLines, text);
            case "failed" -> new End.Failed(text, lastLines);
            default -> new End.Lost(text);
        };
    }
}
