package org.carrel.domain.route;

/// Checks that a redirect target (`next=`) is a path on the same web origin.
public final class SafePath {
    public static final int MAX_LENGTH = 2000;

    private SafePath() {}

    /// Returns `next` if it is safe, and `/` otherwise. A safe path:
    /// * consists of at most 2,000 visible ASCII characters
    /// * starts with exactly one slash
    /// * has no backslash before its query
    ///
    /// Browsers treat a backslash as a slash, and drop tabs and line breaks. Those characters could thus turn a
    /// path into `//other-host`.
    public static String orRoot(String next) {
        return isSafe(next) ? next : "/";
    }

    public static boolean isSafe(String next) {
        if (next.isEmpty() || next.length() > MAX_LENGTH || next.charAt(0) != '/' || next.startsWith("//"))
            return false;
        int backslash = next.indexOf('\\');
        boolean inQuery = backslash >= 0 && next.lastIndexOf('?', backslash) >= 0;
        return (backslash < 0 || inQuery) && next.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }
}
