package org.carrel.domain.route;

/// Validates that a redirect target (`next=`) is a path on the same origin.
public final class SafePath {
    public static final int MAX_LENGTH = 2000;

    private SafePath() {}

    /// Returns `next` if it is safe, and `/` otherwise. A safe path has at most 2,000 visible ASCII characters,
    /// starts with exactly one slash, and has no backslash before its query. Browsers treat a backslash as a slash
    /// and drop tabs and line breaks, so these characters could form `//` and lead to another host.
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
