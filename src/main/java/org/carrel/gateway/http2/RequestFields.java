package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import io.netty.util.AsciiString;
import java.util.Arrays;
import java.util.Optional;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.jspecify.annotations.Nullable;

/// Converts an HTTP/2 header block to the equivalent HTTP/1.1 request head, which `RawRequest` then parses like any
/// other. The conversion ensures that no field can inject another line, and that only the frames determine where the
/// body ends. One connection reuses the same instance.
///
/// Source: RFC 9113 8.2 and 8.3.
public final class RequestFields {
    /// The overhead that each field adds to the header list size. Source: RFC 9113 6.5.2.
    private static final int FIELD_OVERHEAD = 32;

    /// The extra bytes allowed when a header block is decompressed. The result may have twice the compressed size
    /// plus this allowance. The allowance is enough for one reference to each entry of the HPACK table.
    ///
    /// Without a limit, a small block could consume much memory by repeating a large entry. Source: RFC 7541 7.3.
    private static final int TABLE_BYTES = 8 * 1024;

    private static final boolean[] NAME = new boolean[256];

    static {
        for (char c : "!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyz".toCharArray()) NAME[c] = true;
    }

    private final int maxHeadBytes;
    private final int maxHeaderListBytes;
    private final ByteArrayBuilder lines = new ByteArrayBuilder(512);
    private final ByteArrayBuilder cookies = new ByteArrayBuilder(256);
    private final ByteArrayBuilder head = new ByteArrayBuilder(1024);
    private @Nullable AsciiString method;
    private @Nullable AsciiString scheme;
    private @Nullable AsciiString authority;
    private @Nullable AsciiString path;
    private @Nullable AsciiString host;
    private @Nullable String fault;
    private boolean hasRegularField;
    private boolean hasContentLength;
    private boolean tooLong;
    private long decodedBytes;

    RequestFields(int maxHeadBytes, int maxFields) {
        this.maxHeadBytes = maxHeadBytes;
        this.maxHeaderListBytes = maxHeadBytes + maxFields * FIELD_OVERHEAD;
    }

    int maxHeaderListBytes() {
        return maxHeaderListBytes;
    }

    /// Returns a decoder that stores the fields of each header block in this object. The decoder's own result is
    /// always an empty `Http2Headers`.
    Http2HeadersDecoder decoder() {
        Http2Headers passing = new DefaultHttp2Headers(false, 2) {
            @Override
            public Http2Headers add(CharSequence name, CharSequence value) {
                addField(AsciiString.of(name), AsciiString.of(value));
                return this;
            }
        };
        return new DefaultHttp2HeadersDecoder(false, maxHeaderListBytes) {
            @Override
            protected Http2Headers newHeaders() {
                return passing;
            }

            @Override
            public Http2Headers decodeHeaders(int stream, ByteBuf block) throws Http2Exception {
                clear();
                long maxDecodedBytes = 2L * block.readableBytes() + TABLE_BYTES;
                try {
                    super.decodeHeaders(stream, block);
                } catch (Http2Exception.HeaderListSizeException decodedAllTheSame) {
                    tooLong = true;
                }
                if (decodedBytes > maxDecodedBytes)
                    throw Http2Exception.connectionError(
                            Http2Error.ENHANCE_YOUR_CALM, "the headers are too large after decompression");
                return passing;
            }
        };
    }

    private void clear() {
        lines.clear();
        cookies.clear();
        method = scheme = authority = path = host = null;
        fault = null;
        decodedBytes = 0;
        hasRegularField = hasContentLength = tooLong = false;
    }

    private void addField(AsciiString name, AsciiString value) {
        decodedBytes += name.length() + value.length();
        if (!isValue(value)) fault = "a header value contains a line break or a NUL, or starts or ends with whitespace";
        else if (!name.isEmpty() && name.byteAt(0) == ':') addPseudoHeader(name, value);
        else if (!isName(name)) fault = "malformed header name";
        else addRegularField(name, value);
    }

    private void addPseudoHeader(AsciiString name, AsciiString value) {
        if (hasRegularField) fault = "a pseudo-header follows a regular header";
        if (value.isEmpty() || !hasNoWhitespace(value)) fault = "a pseudo-header is empty or contains whitespace";
        switch (name.toString()) {
            case ":method" -> method = once(method, value);
            case ":scheme" -> scheme = once(scheme, value);
            case ":authority" -> authority = once(authority, value);
            case ":path" -> path = once(path, value);
            default -> fault = "the request has an unknown pseudo-header";
        }
    }

    private void addRegularField(AsciiString name, AsciiString value) {
        hasRegularField = true;
        switch (name.toString()) {
            case "host" -> host = once(host, value);
            case "cookie" -> {
                if (!value.isEmpty()) add(cookies.add(cookies.length() == 0 ? "" : "; "), value);
            }
            case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade" ->
                fault = "connection-specific headers are not allowed in HTTP/2";
            case "te" -> {
                if (!value.contentEqualsIgnoreCase("trailers"))
                    fault = "in HTTP/2, the `TE` header can only have the value `trailers`";
            }
            case "content-length" -> {
                hasContentLength = true;
                line(name, value);
            }
            default -> line(name, value);
        }
    }

    private void line(AsciiString name, AsciiString value) {
        add(add(lines, name).add(": "), value).add("\r\n");
    }

    private AsciiString once(@Nullable AsciiString earlier, AsciiString value) {
        if (earlier != null) fault = "duplicate pseudo-header or Host header";
        return value;
    }

    /// If the decoded header block is not a valid HTTP/2 request, returns the reason.
    Optional<String> requestError() {
        if (fault != null || tooLong) return Optional.ofNullable(fault);
        if (isMethod("CONNECT")) return Optional.empty();
        if (method == null || scheme == null || path == null) return Optional.of("a required pseudo-header is missing");
        if (path.byteAt(0) != '/' && !path.contentEquals("*")) return Optional.of("malformed :path pseudo-header");
        if (authority != null && host != null && !authority.contentEqualsIgnoreCase(host))
            return Optional.of("the Host header does not match the `:authority` pseudo-header");
        return Optional.empty();
    }

    Optional<String> trailersError() {
        boolean pseudo = method != null || scheme != null || authority != null || path != null;
        return pseudo ? Optional.of("pseudo-headers are not allowed in trailers") : Optional.ofNullable(fault);
    }

    public boolean isMethod(String wanted) {
        return method != null && method.contentEquals(wanted);
    }

    /// Returns the HTTP/1.1 head, including its final empty line.
    /// @param bodyFollows whether the request has a body; a body without a content length is declared as chunked
    public byte[] head(boolean bodyFollows) throws BadMessageException {
        if (tooLong) throw new BadMessageException(431, "the headers are too large");
        if (method == null || path == null) throw new BadMessageException(405, "this HTTP method is not supported");
        add(add(head.clear(), method).add(' '), path).add(" HTTP/1.1\r\n");
        AsciiString addressed = authority != null ? authority : host;
        if (addressed != null) add(head.add("Host: "), addressed).add("\r\n");
        head.add(lines.array(), 0, lines.length());
        if (cookies.length() > 0)
            head.add("Cookie: ").add(cookies.array(), 0, cookies.length()).add("\r\n");
        if (bodyFollows && !hasContentLength) head.add("Transfer-Encoding: chunked\r\n");
        head.add("\r\n");
        if (head.length() > maxHeadBytes) throw new BadMessageException(431, "the headers are too large");
        return Arrays.copyOf(head.array(), head.length());
    }

    private static ByteArrayBuilder add(ByteArrayBuilder to, AsciiString text) {
        return to.add(text.array(), text.arrayOffset(), text.arrayOffset() + text.length());
    }

    private static boolean isName(AsciiString name) {
        byte[] bytes = name.array();
        int end = name.arrayOffset() + name.length();
        for (int i = name.arrayOffset(); i < end; i++) if (!NAME[bytes[i] & 0xff]) return false;
        return !name.isEmpty();
    }

    private static boolean isValue(AsciiString value) {
        byte[] bytes = value.array();
        int start = value.arrayOffset();
        int end = start + value.length();
        for (int i = start; i < end; i++) {
            int c = bytes[i] & 0xff;
            if (c <= '\r' && (c == '\r' || c == '\n' || c == 0)) return false;
        }
        return start == end || !isBlank(bytes[start]) && !isBlank(bytes[end - 1]);
    }

    private static boolean hasNoWhitespace(AsciiString value) {
        for (int i = 0; i < value.length(); i++) if (isBlank(value.byteAt(i))) return false;
        return true;
    }

    private static boolean isBlank(byte c) {
        return c == ' ' || c == '\t';
    }
}
