package org.carrel.base.yaml;

/// The position at which a setting was specified, for use in messages.
/// @param source the file as the user named it, or the name of an environment variable or flag
/// @param line the line, counted from 1, or 0 if the source has no lines
/// @param column the column, counted from 1, or 0 if the source has no lines
public record SourcePosition(String source, int line, int column) {
    public static SourcePosition of(String source) {
        return new SourcePosition(source, 0, 0);
    }

    /// Returns whether the position has a line number. A missing file or an environment variable has none.
    public boolean hasLine() {
        return line > 0;
    }

    @Override
    public String toString() {
        return hasLine() ? source + ":" + line + ":" + column : source;
    }
}
