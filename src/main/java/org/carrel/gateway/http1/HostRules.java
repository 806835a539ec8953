package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.carrel.gateway.http1.BadMessageException.bad;

/// Validates the value of a `Host` header, which is an IP address or a host name, with an optional port. A host name
/// may contain letters, digits, `-`, `_` and `.`. User information, white space and escapes are rejected.
final class HostRules {
    private static final int NAME_LIMIT = 253;

    private HostRules() {}

    static boolean isAuthority(String text) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        try {
            hostEnd(bytes, 0, bytes.length);
            return true;
        } catch (BadMessageException malformed) {
            return false;
        }
    }

    /// Validates the value of a `Host` header, and returns the index at which the host ends and the optional port
    /// starts.
    static int hostEnd(byte[] bytes, int from, int to) throws BadMessageException {
        int at = from < to && bytes[from] == '[' ? skipIpv6Literal(bytes, from, to) : skipName(bytes, from, to);
        if (at == from || at - from > NAME_LIMIT) throw bad("malformed Host header");
        if (at < to) checkPort(bytes, at, to);
        return at;
    }

    private static int skipName(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && isNameByte(bytes[at])) at++;
        return at;
    }

    private static int skipIpv6Literal(byte[] bytes, int from, int to) throws BadMessageException {
        int at = from + 1;
        while (at < to && (HttpChars.HEX[bytes[at] & 0xff] >= 0 || bytes[at] == ':' || bytes[at] == '.')) at++;
        if (at == to || bytes[at] != ']' || at - from < 3) throw bad("malformed Host header");
        return at + 1;
    }

    private static void checkPort(byte[] bytes, int colon, int to) throws BadMessageException {
        if (bytes[colon] != ':' || to - colon < 2 || to - colon > 6) throw bad("malformed Host header");
        int port = 0;
        for (int i = colon + 1; i < to; i++) {
            if (bytes[i] < '0' || bytes[i] > '9') throw bad("malformed port in the Host header");
            port = port * 10 + bytes[i] - '0';
        }
        if (port == 0 || port > 65535) throw bad("malformed port in the Host header");
    }

    private static boolean isNameByte(byte b) {
        return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b == '-' || b == '_' || b == '.';
    }
}
