package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.carrel.gateway.http1.BadMessageException.bad;

import java.util.List;

/// A parsed request head, stored as offsets into a byte array. One event loop reuses the same instance, so its content
/// is valid only until the next `parse`.
///
/// The parser follows RFC 9112, sections 2 to 7. It rejects ambiguous requests, including those that the RFC allows a
/// server to tolerate.
public final class RawRequest {
    private static final int METHOD_LIMIT = 20;

    private final HeaderFields fields;
    private byte[] bytes = new byte[0];
    private int methodEnd;
    private int pathStart;
    private int pathEnd;
    private int targetEnd;
    private int minor;
    /// The array that holds the request's host and port. This is the same array as `bytes`, unless
    /// `overrideAuthority` has overridden the `Host` header.
    private byte[] authority = bytes;
    private int authorityStart;
    private int authorityEnd;
    private int hostEnd;
    private long contentLength;
    private boolean chunked;
    private List<String> connection = List.of();
    private String upgrade = "";

    public RawRequest(int maxFields) {
        fields = new HeaderFields(maxFields);
    }

    /// @param head an array that starts with the request line and may be longer than the head
    /// @param length the length of the head, including its final empty line
    public void parse(byte[] head, int length) throws BadMessageException {
        bytes = head;
        int at = readRequestLine(head);
        fields.parse(head, at, length);
        fields.rejectUnderscoreAliases();
        readFraming();
        readHost();
        readTarget();
        readConnection();
    }

    private int readRequestLine(byte[] head) throws BadMessageException {
        int at = 0;
        while (head[at] >= 'A' && head[at] <= 'Z' || head[at] == '-' && at > 0) at++;
        if (at == 0 || at > METHOD_LIMIT || head[at] != ' ') throw bad("malformed HTTP method");
        methodEnd = at++;
        pathStart = at;
        while (HttpChars.PATH[head[at] & 0xff]) at++;
        if (head[at] == '?') while (HttpChars.QUERY[head[at] & 0xff]) at++;
        targetEnd = at;
        if (at == pathStart || head[at] != ' ') throw bad("malformed request target");
        int line = at + 1;
        while (head[at] != '\r') at++;
        if (head[at + 1] != '\n') throw bad("the request line contains a carriage return without a line feed");
        if (HttpChars.matches(head, line, at, "HTTP/1.1")) minor = 1;
        else if (HttpChars.matches(head, line, at, "HTTP/1.0")) minor = 0;
        else if (isOtherVersion(head, line, at))
            throw new BadMessageException(505, "unsupported HTTP version; use HTTP/1.1 or HTTP/1.0");
        else throw bad("malformed HTTP version");
        return at + 2;
    }

    private static boolean isOtherVersion(byte[] head, int from, int to) {
        return to - from == 8
                && HttpChars.matches(head, from, from + 5, "HTTP/")
                && Character.isDigit(head[from + 5])
                && head[from + 6] == '.'
                && Character.isDigit(head[from + 7]);
    }

    private void readFraming() throws BadMessageException {
        contentLength = fields.contentLength();
        chunked = fields.isChunked();
        if (chunked && contentLength >= 0)
            throw bad("a request must not have both Transfer-Encoding and Content-Length");
        if (chunked && minor == 0) throw bad("Transfer-Encoding is not allowed in HTTP/1.0");
        int expect = fields.first(KnownField.EXPECT);
        if (expect >= 0 && !fields.valueIs(expect, "100-continue"))
            throw new BadMessageException(417, "unsupported value in the Expect header");
    }

    /// Reads the `Host` header, which is optional in HTTP/1.0. Source: RFC 9112 3.2.
    private void readHost() throws BadMessageException {
        authority = bytes;
        authorityStart = 0;
        authorityEnd = 0;
        hostEnd = 0;
        int times = fields.occurrences(KnownField.HOST);
        if (times == 0 && minor == 0) return;
        if (times != 1) throw bad("the request must have exactly one Host header");
        int at = fields.first(KnownField.HOST);
        authorityStart = fields.valueStart(at);
        authorityEnd = fields.valueEnd(at);
        hostEnd = HostRules.hostEnd(bytes, authorityStart, authorityEnd);
    }

    /// Reads the request target, which is a path or an absolute URL. The host and port of an absolute URL must
    /// match the `Host` header.
    private void readTarget() throws BadMessageException {
        if (bytes[pathStart] != '/') {
            int scheme = schemeLength();
            int length = authorityEnd - authorityStart;
            int path = pathStart + scheme + length;
            if (scheme == 0 || path >= targetEnd || bytes[path] != '/') throw bad("malformed request target");
            for (int i = 0; i < length; i++)
                if (bytes[pathStart + scheme + i] != bytes[authorityStart + i])
                    throw bad("the host in the request target does not match the Host header");
            pathStart = path;
        }
        int end = pathStart;
        while (end < targetEnd && bytes[end] != '?') end++;
        pathEnd = end;
        PathRules.check(bytes, pathStart, pathEnd);
    }

    public boolean hasHost() {
        return authorityEnd > authorityStart;
    }

    /// Overrides the request's `Host` header. Use this method if the header is missing or differs from the address
    /// that the browser used.
    /// @param newAuthority the host and an optional port
    public void overrideAuthority(String newAuthority) throws BadMessageException {
        byte[] given = newAuthority.getBytes(ISO_8859_1);
        hostEnd = HostRules.hostEnd(given, 0, given.length);
        authority = given;
        authorityStart = 0;
        authorityEnd = given.length;
    }

    /// Returns whether the received `Host` header has been overridden.
    boolean isAuthorityOverridden() {
        return authority != bytes;
    }

    private int schemeLength() {
        for (String scheme : List.of("http://", "https://")) {
            int end = pathStart + scheme.length();
            if (end < targetEnd && HttpChars.matchesIgnoreCase(bytes, pathStart, end, scheme)) return scheme.length();
        }
        return 0;
    }

    private void readConnection() throws BadMessageException {
        connection = fields.tokens(KnownField.CONNECTION);
        upgrade = "";
        if (minor == 1 && connection.contains("upgrade") && fields.occurrences(KnownField.UPGRADE) == 1) {
            List<String> wanted = fields.tokens(KnownField.UPGRADE);
            if (wanted.size() == 1 && isForwardable(wanted.getFirst())) upgrade = wanted.getFirst();
        }
        if (!upgrade.isEmpty() && (chunked || contentLength > 0))
            throw bad("an HTTP upgrade request must not have a body");
        if (upgrade.equals("websocket") && !isMethod("GET")) throw bad("a WebSocket handshake must use the GET method");
    }

    /// Returns whether the gateway may forward an upgrade to this protocol. Upgrades such as `h2c` and `TLS` are
    /// excluded, because they would change how the gateway must interpret the connection. An app also cannot use an
    /// HTTP/2 preface.
    private static boolean isForwardable(String protocol) {
        return !protocol.startsWith("h2")
                && !protocol.startsWith("http/")
                && !protocol.startsWith("tls")
                && protocol.chars().allMatch(c -> HttpChars.NAME[c & 0xff] != 0 || c == '/');
    }

    public HeaderFields fields() {
        return fields;
    }

    public boolean isMethod(String method) {
        return HttpChars.matches(bytes, 0, methodEnd, method);
    }

    public String method() {
        return text(0, methodEnd);
    }

    public String path() {
        return text(pathStart, pathEnd);
    }

    /// Returns whether a field has this case-insensitive name and exactly this value.
    public boolean hasHeader(String name, String value) {
        return fields.contains(name, value);
    }

    public String query() {
        return pathEnd == targetEnd ? "" : text(pathEnd + 1, targetEnd);
    }

    /// Returns the host and port as the browser sent them.
    public String authority() {
        return new String(authority, authorityStart, authorityEnd - authorityStart, ISO_8859_1);
    }

    /// Returns the host in lower case, without the port.
    public String host() {
        return new String(authority, authorityStart, hostEnd - authorityStart, ISO_8859_1)
                .toLowerCase(java.util.Locale.ROOT);
    }

    public boolean isHttp11() {
        return minor == 1;
    }

    /// Returns the content length, or -1 if the request has none.
    public long contentLength() {
        return contentLength;
    }

    public boolean isChunked() {
        return chunked;
    }

    public boolean hasBody() {
        return chunked || contentLength > 0;
    }

    public boolean expectsContinue() {
        return minor == 1 && fields.first(KnownField.EXPECT) >= 0;
    }

    public boolean wantsClose() {
        return minor == 0 || connection.contains("close");
    }

    /// Returns the protocol in the `Upgrade` header, in lower case. If the request has no upgrade that the gateway
    /// may forward, returns an empty string.
    public String upgrade() {
        return upgrade;
    }

    public boolean isWebSocket() {
        return upgrade.equals("websocket");
    }

    boolean isListedInConnection(int field) {
        return fields.isNamedAnyOf(field, connection);
    }

    /// Returns all `Cookie` and `Authorization` values. Each is followed by a line feed, which cannot occur in a
    /// value.
    public byte[] credentials() {
        ByteArrayBuilder credentials = new ByteArrayBuilder(256);
        for (int i = 0; i < fields.count(); i++)
            if (isCredential(i))
                credentials.add(bytes, fields.valueStart(i), fields.valueEnd(i)).add('\n');
        return java.util.Arrays.copyOf(credentials.array(), credentials.length());
    }

    /// Returns whether `credentials()` would return these bytes.
    public boolean hasCredentials(byte[] wanted) {
        int at = 0;
        for (int i = 0; i < fields.count(); i++) {
            if (!isCredential(i)) continue;
            int from = fields.valueStart(i);
            int end = at + fields.valueEnd(i) - from;
            if (end >= wanted.length || wanted[end] != '\n') return false;
            if (!java.util.Arrays.equals(bytes, from, fields.valueEnd(i), wanted, at, end)) return false;
            at = end + 1;
        }
        return at == wanted.length;
    }

    private boolean isCredential(int field) {
        KnownField knownField = fields.knownField(field);
        return knownField == KnownField.COOKIE || knownField == KnownField.AUTHORIZATION;
    }

    /// Returns whether the request may be retried after a reused connection fails. Only a GET, HEAD or OPTIONS
    /// request without a body or an upgrade may be retried.
    public boolean isRetryable() {
        return !hasBody() && upgrade.isEmpty() && (isMethod("GET") || isMethod("HEAD") || isMethod("OPTIONS"));
    }

    /// Returns whether the request is a top-level browser navigation, according to its `Sec-Fetch-Dest` header.
    ///
    /// Browsers omit that header over plain HTTP. The method then looks for the `Accept` value that browsers send
    /// for pages and frames. Source: Fetch standard, "document `Accept` header value".
    public boolean isDocument() {
        if (!isMethod("GET")) return false;
        int dest = fields.first(KnownField.SEC_FETCH_DEST);
        if (dest >= 0) return fields.valueIs(dest, "document");
        int accept = fields.first(KnownField.ACCEPT);
        return accept >= 0 && fields.value(accept).startsWith("text/html,application/xhtml+xml");
    }

    /// Returns whether the request asks for HTML without a `Sec-Fetch-Dest` header, as browsers do over plain HTTP.
    public boolean isLegacyNavigation() {
        if (!isMethod("GET") || fields.first(KnownField.SEC_FETCH_DEST) >= 0) return false;
        for (int i = 0; i < fields.count(); i++)
            if (fields.name(i).equalsIgnoreCase("accept") && fields.value(i).contains("text/html")) return true;
        return false;
    }

    /// Returns whether the request loads a page into an iframe.
    public boolean isFrame() {
        if (!isMethod("GET")) return false;
        int dest = fields.first(KnownField.SEC_FETCH_DEST);
        return dest >= 0 && fields.valueIs(dest, "iframe");
    }

    /// Returns whether the request loads an iframe that is embedded in a page outside the app.
    /// @param cookie the name of a cookie that only embedded frames have. When such a frame reloads, the request
    ///     appears to be same-origin, and only the cookie shows that the frame is embedded.
    public boolean isEmbeddedFrame(String cookie) {
        return isFrame()
                && (!hasHeader("Sec-Fetch-Site", "same-origin")
                        || new String(credentials(), ISO_8859_1).contains(cookie + "="));
    }

    byte[] bytes() {
        return bytes;
    }

    int methodEnd() {
        return methodEnd;
    }

    int pathStart() {
        return pathStart;
    }

    int targetEnd() {
        return targetEnd;
    }

    private String text(int from, int to) {
        return new String(bytes, from, to - from, ISO_8859_1);
    }
}
