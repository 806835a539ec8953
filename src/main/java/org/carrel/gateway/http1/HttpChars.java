package org.carrel.gateway.http1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Lookup tables for the bytes that are allowed in each part of an HTTP message. Source: RFC 9110 5.5 and 5.6.2, RFC
/// 9112 3.2.
final class HttpChars {
    /// Maps each byte of a field name to its normalized form (lower case, with `_` as `-`), or to 0 if the byte is
    /// not allowed.
    static final byte[] NAME = new byte[256];

    /// The bytes allowed in a field value.
    static final boolean[] VALUE = new boolean[256];

    /// The bytes allowed in the path of a request target. The table is stricter than typical servers: it excludes
    /// `\`, `#`, `<`, `>`, `"` and bytes above 0x7e.
    static final boolean[] PATH = new boolean[256];

    /// The bytes allowed in a query string: all visible ASCII characters except `#`. Backslashes are allowed
    /// because browsers do not encode them. Quotes are allowed because scripts might not encode them. Source: URL
    /// Standard, "query percent-encode set".
    static final boolean[] QUERY = new boolean[256];

    /// Maps each hexadecimal digit to its value, and all other bytes to -1.
    static final byte[] HEX = new byte[256];

    static {
        for (char c : "!#$%&'*+-.^`|~".toCharArray()) NAME[c] = (byte) c;
        for (int c = '0'; c <= '9'; c++) NAME[c] = (byte) c;
        for (int c = 'a'; c <= 'z'; c++) NAME[c] = (byte) c;
        for (int c = 'A'; c <= 'Z'; c++) NAME[c] = (byte) (c | 0x20);
        NAME['_'] = '-';
        for (int c = 0x20; c < 256; c++) VALUE[c] = c != 0x7f;
        VALUE['\t'] = true;
        for (int c = 0x21; c < 0x7f; c++) {
            QUERY[c] = c != '#';
            PATH[c] = "#?\\<>\"".indexOf(c) < 0;
        }
        java.util.Arrays.fill(HEX, (byte) -1);
        for (int i = 0; i < 10; i++) HEX['0' + i] = (byte) i;
        for (int i = 0; i < 6; i++) {
            HEX['a' + i] = (byte) (10 + i);
            HEX['A' + i] = (byte) (10 + i);
        }
    }

    private static final VarHandle LONG_VIEW =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private HttpChars() {}

    /// Returns the index of the first byte that is not allowed in a field value. The array must contain such a
    /// byte.
    static int valueEnd(byte[] bytes, int from) {
        int at = from;
        while (at + 8 <= bytes.length && hasNoControlBytes((long) LONG_VIEW.get(bytes, at))) at += 8;
        while (VALUE[bytes[at] & 0xff]) at++;
        return at;
    }

    /// Returns true only if none of the eight bytes is a control character. False negatives are possible. Source:
    /// "Determine if a word has a byte less than n", Bit Twiddling Hacks.
    private static boolean hasNoControlBytes(long eight) {
        long belowBlank = eight - LOW_BITS * 0x20 & ~eight;
        long notDelete = eight ^ LOW_BITS * 0x7f;
        long delete = notDelete - LOW_BITS & ~notDelete;
        return ((belowBlank | delete) & HIGH_BITS) == 0;
    }

    /// @param expected the expected text, in lower case
    static boolean matchesIgnoreCase(byte[] bytes, int from, int to, String expected) {
        if (to - from != expected.length()) return false;
        for (int i = 0; i < expected.length(); i++) {
            int c = bytes[from + i];
            if (c >= 'A' && c <= 'Z') c |= 0x20;
            if (c != expected.charAt(i)) return false;
        }
        return true;
    }

    static boolean matches(byte[] bytes, int from, int to, String expected) {
        if (to - from != expected.length()) return false;
        for (int i = 0; i < expected.length(); i++) if (bytes[from + i] != expected.charAt(i)) return false;
        return true;
    }
}
