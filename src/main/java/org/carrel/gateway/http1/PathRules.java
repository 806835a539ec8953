package org.carrel.gateway.http1;

import static org.carrel.gateway.http1.BadMessageException.bad;

/// Validates a request path once, before any routing decision depends on it. The path is forwarded as it was received,
/// and is never decoded.
public final class PathRules {
    private PathRules() {}

    /// Rejects a path that contains an invalid escape, an encoded NUL or a dot segment (`.` or `..`). The check
    /// also finds a dot segment that:
    ///
    /// - is percent-encoded once or twice;
    /// - follows an encoded slash or backslash;
    /// - has a path parameter, as in `..;x`.
    static void check(byte[] bytes, int from, int to) throws BadMessageException {
        boolean plain = true;
        for (int i = from; i < to; i++) {
            byte b = bytes[i];
            if (b == '%') plain = false;
            else if (b == '.' && bytes[i - 1] == '/') checkDots(bytes, i, to);
        }
        if (!plain) checkDecoded(bytes, from, to);
    }

    /// Applies additional rules to the paths that Carrel itself handles. Such a path must not contain `//`, or a
    /// percent-encoded slash, backslash, percent sign or NUL.
    public static void checkStrict(String path) throws BadMessageException {
        for (int i = path.indexOf('%'); i >= 0; i = path.indexOf('%', i + 1)) {
            String digits = path.substring(i + 1, i + 3).toLowerCase(java.util.Locale.ROOT);
            if (digits.equals("2f") || digits.equals("5c") || digits.equals("25") || digits.equals("00"))
                throw bad("the URL path contains a percent-encoded slash, backslash, percent sign or NUL");
        }
        if (path.contains("//")) throw bad("the URL path contains an empty segment (//)");
    }

    private static void checkDots(byte[] bytes, int dot, int to) throws BadMessageException {
        int after = dot + 1;
        if (after < to && bytes[after] == '.') after++;
        if (after == to || bytes[after] == '/' || bytes[after] == ';')
            throw bad("the URL path contains a dot segment (`.` or `..`)");
    }

    private static void checkDecoded(byte[] bytes, int from, int to) throws BadMessageException {
        byte[] once = new byte[to - from];
        int length = decode(bytes, from, to, once, true);
        refuseDots(once, length);
        length = decode(once, 0, length, once, false);
        refuseDots(once, length);
    }

    private static void refuseDots(byte[] path, int length) throws BadMessageException {
        for (int i = 1; i < length; i++) {
            if (path[i] != '.' || !isSeparator(path[i - 1])) continue;
            int after = i + 1;
            if (after < length && path[after] == '.') after++;
            if (after == length || isSeparator(path[after]) || path[after] == ';')
                throw bad("the URL path contains a percent-encoded dot segment (`.` or `..`)");
        }
    }

    private static boolean isSeparator(byte b) {
        return b == '/' || b == '\\';
    }

    /// @param strict whether to reject invalid escapes and encoded control characters
    private static int decode(byte[] in, int from, int to, byte[] out, boolean strict) throws BadMessageException {
        int length = 0;
        for (int i = from; i < to; i++) {
            byte b = in[i];
            if (b == '%') {
                int high = i + 2 < to ? HttpChars.HEX[in[i + 1] & 0xff] : -1;
                int low = i + 2 < to ? HttpChars.HEX[in[i + 2] & 0xff] : -1;
                if (high >= 0 && low >= 0) {
                    b = (byte) (high << 4 | low);
                    i += 2;
                    if (strict && (b >= 0 && b < 0x20 || b == 0x7f))
                        throw bad("the URL path contains a percent-encoded control character");
                } else if (strict) throw bad("the URL path contains invalid percent-encoding");
            }
            out[length++] = b;
        }
        return length;
    }
}
