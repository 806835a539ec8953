package org.carrel.gateway.http1;

/// Finds the position just after an HTML page's `<head>` tag, where content can be inserted. The page may be
/// incomplete.
public final class HtmlHeadFinder {
    /// The `<head>` tag has not been found yet, but may appear later in the page.
    public static final int UNDECIDED = -1;
    /// The page has no head tag before its body.
    public static final int NONE = -2;

    private HtmlHeadFinder() {}

    /// Returns the index after the first `<head …>` tag outside comments, or `UNDECIDED` or `NONE`.
    public static int insertionIndex(byte[] page, int length) {
        int at = 0;
        while (at < length) {
            if (page[at] != '<') {
                at++;
                continue;
            }
            if (isComment(page, at, length)) {
                at = commentEnd(page, at + 4, length);
                if (at < 0) return UNDECIDED;
                continue;
            }
            if (isTag(page, at, length, "<body")) return NONE;
            if (isTag(page, at, length, "<head")) return tagEnd(page, at + 5, length);
            at++;
        }
        return UNDECIDED;
    }

    private static boolean isComment(byte[] page, int at, int length) {
        return at + 4 <= length && HttpChars.matches(page, at, at + 4, "<!--");
    }

    private static int commentEnd(byte[] page, int from, int length) {
        for (int i = from; i + 3 <= length; i++) if (HttpChars.matches(page, i, i + 3, "-->")) return i + 3;
        return UNDECIDED;
    }

    private static boolean isTag(byte[] page, int at, int length, String tag) {
        int end = at + tag.length();
        if (end >= length || !HttpChars.matchesIgnoreCase(page, at, end, tag)) return false;
        byte next = page[end];
        return next == '>' || next == ' ' || next == '\t' || next == '\n' || next == '\r' || next == '\f';
    }

    private static int tagEnd(byte[] page, int from, int length) {
        int quote = 0;
        for (int i = from; i < length; i++) {
            byte b = page[i];
            if (quote != 0) {
                if (b == quote) quote = 0;
            } else if (b == '"' || b == '\'') quote = b;
            else if (b == '>') return i + 1;
        }
        return UNDECIDED;
    }
}
