package org.carrel.peer.legacy;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.cluster.store.Cursor;

/// Encodes a cursor of the replicated store as text for nodes that run an earlier Carrel version. Such a node treats
/// the text as opaque, and sends it back with its next request.
public final class CursorText {
    private static final Pattern SHAPE = Pattern.compile("(.*):([0-9]{1,18})");

    private CursorText() {}

    public static String of(Cursor cursor) {
        return cursor.run() + ":" + cursor.position();
    }

    /// Parses a cursor. Unrecognized text is treated as the start position.
    public static Cursor parse(String text) {
        Matcher parts = SHAPE.matcher(text);
        return parts.matches() ? new Cursor(parts.group(1), Long.parseLong(parts.group(2))) : Cursor.START;
    }
}
