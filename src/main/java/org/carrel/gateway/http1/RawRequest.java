package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.carrel.gateway.http1.BadMessageException.bad;

import java.util.List;

/// A request head as positions in an array: one strict meaning, or refused. Reused from head to head by one event loop;
/// positions hold until the next `parse`.
///
/// Source: RFC 9112 2 to 7, read strictly: where it allows leniency, this refuses.
public final class RawRequest {
    private static final int METHOD_LIMIT = 20;

    private final Fields fields;
    private byte[] bytes = new byte[0];
    private int methodEnd;
    private int pathStart;
    private int pathEnd;
    private int targetEnd;
    private int minor;
    /// `bytes`, or an address told by somebody else than `Host`
    private byte[] authority = bytes;
    private int authorityStart;
    private int authorityEnd;
    private int hostEnd;
    private long contentLength;
    private boolean chunked;
    private List<String> connection = List.of();
    private String upgrade = "";

    public RawRequest(int mostFields) {
        fields = new Fields(mostFields);
    }

    /// @param head   begins with the request line; may be longer than the head
    /// @param length of the head, with its empty line
    public void parse(byte[] head, int length) throws BadMessageException {
        bytes = head;
        int at = readRequestLine(head);
        fields.parse(head, at, length);
        fields.refuseDisguises();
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
        while (Chars.PATH[head[at] & 0xff]) at++;
        if (head[at] == '?') while (Chars.QUERY[head[at] & 0xff]) at++;
        targetEnd = at;
        if (at == pathStart || head[at] != ' ') throw bad("malformed request target");
        int line = at + 1;
        while (head[at] != '\r') at++;
        if (head[at + 1] != '\n') throw bad("the request line contains a carriage return without a line feed");
        if (Chars.exactly(head, line, at, "HTTP/1.1")) minor = 1;
        else if (Chars.exactly(head, line, at, "HTTP/1.0")) minor = 0;
        else if (isOtherVersion(head, line, at))
            throw new BadMessageException(505, "unsupported HTTP version; use HTTP/1.1 or HTTP/1.0");
        else throw bad("malformed HTTP version");
        return at + 2;
    }

    private static boolean isOtherVersion(byte[] head, int from, int to) {
        return to - from == 8
                && Chars.exactly(head, from, from + 5, "HTTP/")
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

    /// HTTP/1.0 knows none. Source: RFC 9112 3.2
    private void readHost() throws BadMessageException {
        authority = bytes;
        authorityStart = 0;
        authorityEnd = 0;
        hostEnd = 0;
        int times = fields.times(KnownField.HOST);
        if (times == 0 && minor == 0) return;
        if (times != 1) throw bad("the request must have exactly one Host header");
        int at = fields.first(KnownField.HOST);
        authorityStart = fields.valueStart(at);
        authorityEnd = fields.valueEnd(at);
        hostEnd = HostRules.hostEnd(bytes, authorityStart, authorityEnd);
    }

    /// Origin form, or absolute form of the very host in `Host`.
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

    /// The browser asked for another address than `Host` says, or there is no `Host`.
    /// @param told host, and perhaps port
    public void addressedTo(String told) throws BadMessageException {
        byte[] given = told.getBytes(ISO_8859_1);
        hostEnd = HostRules.hostEnd(given, 0, given.length);
        authority = given;
        authorityStart = 0;
        authorityEnd = given.length;
    }

    /// Whether `Host` as it came isn't the address the browser asked for.
    boolean isReaddressed() {
        return authority != bytes;
    }

    private int schemeLength() {
        for (String scheme : List.of("http://", "https://")) {
            int end = pathStart + scheme.length();
            if (end < targetEnd && Chars.same(bytes, pathStart, end, scheme)) return scheme.length();
        }
        return 0;
    }

    private void readConnection() throws BadMessageException {
        connection = fields.tokens(KnownField.CONNECTION);
        upgrade = "";
        if (minor == 1 && connection.contains("upgrade") && fields.times(KnownField.UPGRADE) == 1) {
            List<String> wanted = fields.tokens(KnownField.UPGRADE);
            if (wanted.size() == 1 && isCarried(wanted.getFirst())) upgrade = wanted.getFirst();
        }
        if (!upgrade.isEmpty() && (chunked || contentLength > 0))
            throw bad("an HTTP upgrade request must not have a body");
        if (upgrade.equals("websocket") && !isMethod("GET")) throw bad("a WebSocket handshake must use the GET method");
    }

    /// `h2c` and `TLS` would change what this connection means to us; an h2 preface is no use to a workload.
    private static boolean isCarried(String protocol) {
        return !protocol.startsWith("h2")
                && !protocol.startsWith("http/")
                && !protocol.startsWith("tls")
                && protocol.chars().allMatch(c -> Chars.NAME[c & 0xff] != 0 || c == '/');
    }

    public Fields fields() {
        return fields;
    }

    public boolean isMethod(String method) {
        return Chars.exactly(bytes, 0, methodEnd, method);
    }

    public String method() {
        return text(0, methodEnd);
    }

    public String path() {
        return text(pathStart, pathEnd);
    }

    /// @param name of a field, in any case
    /// @return whether it is there with exactly this value
    public boolean says(String name, String value) {
        return fields.says(name, value);
    }

    public String query() {
        return pathEnd == targetEnd ? "" : text(pathEnd + 1, targetEnd);
    }

    /// host and port as the browser sent them
    public String authority() {
        return new String(authority, authorityStart, authorityEnd - authorityStart, ISO_8859_1);
    }

    /// lower case, without port
    public String host() {
        return new String(authority, authorityStart, hostEnd - authorityStart, ISO_8859_1)
                .toLowerCase(java.util.Locale.ROOT);
    }

    public boolean isHttp11() {
        return minor == 1;
    }

    /// @return -1 when there is none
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

    /// @return the protocol in lower case; empty when none is asked for that may be passed on
    public String upgrade() {
        return upgrade;
    }

    public boolean isWebSocket() {
        return upgrade.equals("websocket");
    }

    boolean isNominated(int field) {
        return fields.isNamedAnyOf(field, connection);
    }

    /// All `Cookie` and `Authorization` values, each followed by a line feed, which none can hold.
    public byte[] proof() {
        Bytes proof = new Bytes(256);
        for (int i = 0; i < fields.count(); i++)
            if (isProof(i))
                proof.add(bytes, fields.valueStart(i), fields.valueEnd(i)).add('\n');
        return java.util.Arrays.copyOf(proof.array(), proof.length());
    }

    /// Whether `proof()` would be these bytes.
    public boolean hasProof(byte[] wanted) {
        int at = 0;
        for (int i = 0; i < fields.count(); i++) {
            if (!isProof(i)) continue;
            int from = fields.valueStart(i);
            int end = at + fields.valueEnd(i) - from;
            if (end >= wanted.length || wanted[end] != '\n') return false;
            if (!java.util.Arrays.equals(bytes, from, fields.valueEnd(i), wanted, at, end)) return false;
            at = end + 1;
        }
        return at == wanted.length;
    }

    private boolean isProof(int field) {
        KnownField knownField = fields.meaning(field);
        return knownField == KnownField.COOKIE || knownField == KnownField.AUTHORIZATION;
    }

    /// May be sent again when an old connection turns out to be dead: it changes nothing and has no body.
    public boolean isRepeatable() {
        return !hasBody() && upgrade.isEmpty() && (isMethod("GET") || isMethod("HEAD") || isMethod("OPTIONS"));
    }

    /// A browser's navigation of a whole tab. Over plain http browsers don't say so; their pages, in frames too, are
    /// asked for with words that scripts don't use. Source: Fetch standard, "document `Accept` header value".
    public boolean isDocument() {
        if (!isMethod("GET")) return false;
        int dest = fields.first(KnownField.SEC_FETCH_DEST);
        if (dest >= 0) return fields.valueIs(dest, "document");
        int accept = fields.first(KnownField.ACCEPT);
        return accept >= 0 && fields.value(accept).startsWith("text/html,application/xhtml+xml");
    }

    /// A browser that doesn't say what it is about, as over plain http, wants a page.
    public boolean isOldNavigation() {
        if (!isMethod("GET") || fields.first(KnownField.SEC_FETCH_DEST) >= 0) return false;
        for (int i = 0; i < fields.count(); i++)
            if (fields.name(i).equalsIgnoreCase("accept") && fields.value(i).contains("text/html")) return true;
        return false;
    }

    /// A page that is shown within another one.
    public boolean isFrame() {
        if (!isMethod("GET")) return false;
        int dest = fields.first(KnownField.SEC_FETCH_DEST);
        return dest >= 0 && fields.valueIs(dest, "iframe");
    }

    /// The same, within a page that isn't the app's own.
    /// @param cookie that only such frames have: one that loads itself anew seems to come from its own origin
    public boolean isFrameElsewhere(String cookie) {
        return isFrame()
                && (!says("Sec-Fetch-Site", "same-origin") || new String(proof(), ISO_8859_1).contains(cookie + "="));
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
