package org.carrel.gateway.http1;

import static org.carrel.gateway.http1.BadMessageException.bad;

import java.util.List;

/// A parsed head of an app's response, stored as offsets into a byte array. One event loop reuses the same instance.
///
/// Parsing is almost as strict as for requests. However, some frameworks repeat `Content-Length` or
/// `Transfer-Encoding`. The parser accepts the duplicates, because the gateway regenerates these headers for the
/// browser.
public final class RawResponse {
    private final HeaderFields fields;
    private byte[] bytes = new byte[0];
    private int length;
    private int status;
    private int minor;
    private int reasonStart;
    private int reasonEnd;
    private long contentLength;
    private boolean chunked;
    private List<String> connection = List.of();

    public RawResponse(int maxFields) {
        fields = new HeaderFields(maxFields);
    }

    public void parse(byte[] head, int length) throws BadMessageException {
        bytes = head;
        this.length = length;
        int at = statusLine(head, length);
        fields.parse(head, at, length);
        connection = fields.tokens(KnownField.CONNECTION);
        chunked = fields.isChunkedResponse();
        // Source: RFC 9112 6.3, "the Transfer-Encoding overrides the Content-Length"
        contentLength = chunked ? -1 : fields.responseContentLength();
        if (chunked && minor == 0) throw bad("Transfer-Encoding is not allowed in HTTP/1.0");
    }

    private int statusLine(byte[] head, int length) throws BadMessageException {
        boolean shaped = length > 14
                && HttpChars.matches(head, 0, 7, "HTTP/1.")
                && (head[7] == '0' || head[7] == '1')
                && head[8] == ' '
                && (head[12] == ' ' || head[12] == '\r');
        if (!shaped) throw bad("malformed HTTP status line");
        minor = head[7] - '0';
        status = 0;
        for (int i = 9; i < 12; i++) {
            if (head[i] < '0' || head[i] > '9') throw bad("malformed HTTP status code");
            status = status * 10 + head[i] - '0';
        }
        if (status < 100 || status > 599) throw bad("malformed HTTP status code");
        int at = 12;
        reasonStart = head[at] == ' ' ? at + 1 : at;
        while (HttpChars.VALUE[head[at] & 0xff]) at++;
        reasonEnd = at;
        if (head[at] != '\r' || head[at + 1] != '\n') throw bad("the HTTP status line contains a control character");
        return at + 2;
    }

    public HeaderFields fields() {
        return fields;
    }

    public int status() {
        return status;
    }

    public boolean isInterim() {
        return status < 200 && status != 101;
    }

    public boolean keepsAlive() {
        return minor == 1 && !connection.contains("close");
    }

    /// @param head whether the request method was HEAD
    public BodyFraming body(boolean head) {
        if (head || status < 200 || status == 204 || status == 304) return BodyFraming.none();
        if (chunked) return BodyFraming.chunked();
        return contentLength >= 0 ? BodyFraming.of(contentLength) : BodyFraming.untilClose();
    }

    public boolean isEventStream() {
        int type = fields.first(KnownField.CONTENT_TYPE);
        return type >= 0 && fields.valueStartsWith(type, "text/event-stream");
    }

    /// Returns whether the response is a complete, uncompressed HTML page with status 200.
    public boolean isPlainHtml() {
        if (status != 200) return false;
        int type = fields.first(KnownField.CONTENT_TYPE);
        int encoding = fields.first(KnownField.CONTENT_ENCODING);
        return type >= 0
                && fields.valueStartsWith(type, "text/html")
                && (encoding < 0 || fields.valueIs(encoding, "identity"));
    }

    /// Returns whether the response accepts an upgrade to the protocol.
    public boolean upgradesTo(String protocol) throws BadMessageException {
        return status == 101 && fields.tokens(KnownField.UPGRADE).equals(List.of(protocol));
    }

    boolean isListedInConnection(int field) {
        return fields.isNamedAnyOf(field, connection);
    }

    boolean isChunked() {
        return chunked;
    }

    /// Returns the content length, or -1 if the response has none.
    public long contentLength() {
        return contentLength;
    }

    /// Returns a copy of the original head, which can be passed to `parse` later.
    public byte[] copyHead() {
        return java.util.Arrays.copyOf(bytes, length);
    }

    byte[] bytes() {
        return bytes;
    }

    int reasonStart() {
        return reasonStart;
    }

    int reasonEnd() {
        return reasonEnd;
    }
}
