package org.carrel.domain.session;

import java.util.List;
import java.util.stream.Stream;

/// The last lines of an ended session's log.
/// @param mayHaveSecrets whether the session was started with its owner's personal secrets
public record LogExcerpt(List<String> lines, boolean mayHaveSecrets) {
    /// This is a line and not a field, so that the journals, histories and messages of every release keep it
    /// (ADR 137). It comes last, because the history keeps only the last lines. The text must not change.
    private static final String SECRETS_NOTE = "(this session had personal secrets)";

    public LogExcerpt {
        lines = List.copyOf(lines);
    }

    public static LogExcerpt of(End end) {
        List<String> stored = EndParts.of(end).lastLines();
        boolean hasNote = !stored.isEmpty() && stored.getLast().equals(SECRETS_NOTE);
        return new LogExcerpt(hasNote ? stored.subList(0, stored.size() - 1) : stored, hasNote);
    }

    /// Returns the lines to store in an [End].
    public List<String> toStoredLines() {
        return mayHaveSecrets && !lines.isEmpty()
                ? Stream.concat(lines.stream(), Stream.of(SECRETS_NOTE)).toList()
                : lines;
    }
}
