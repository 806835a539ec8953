package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.carrel.gateway.http1.HeadEndFinder;
import org.carrel.gateway.http1.HeaderFields;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawResponse;

/// Encodes an HTTP/1.1 response head as an HPACK header block. One event loop reuses the same instance.
///
/// Fields are encoded as literals without indexing. Several sessions can share a connection. With indexing, one session
/// could infer another session's headers from the compressed length. Source: RFC 7541 5 and 6.2.2, and 7.1 for the
/// attack.
public final class ResponseHeaderEncoder {
    /// The number of header fields that the gateway may add to a response, on top of the app's limit.
    private static final int ADDED_FIELDS = 8;

    private static final char STATUS_200 = 0x88;
    private static final char STATUS_LITERAL = 0x08;
    private static final char NEW_NAME = 0x00;

    private final HeadEndFinder headEnd = new HeadEndFinder(Integer.MAX_VALUE);
    private final RawResponse response;
    private final ByteArrayBuilder block = new ByteArrayBuilder(1024);
    private byte[] head = new byte[1024];

    public ResponseHeaderEncoder(int maxFields) {
        response = new RawResponse(maxFields + ADDED_FIELDS);
    }

    /// @param in a buffer that starts with a complete head, which this method consumes
    /// @return the parsed head, which is valid until the next call
    RawResponse read(ByteBuf in) throws BadMessageException {
        headEnd.reset();
        int length = headEnd.find(in);
        if (length < 0)
            throw new IllegalStateException("internal error: the response headers must be written in a single buffer");
        if (head.length < length) head = new byte[2 * length];
        in.readBytes(head, 0, length);
        response.parse(head, length);
        return response;
    }

    /// Encodes the response head from the latest call to `read`. The next call to this method overwrites the
    /// result.
    ByteArrayBuilder block() {
        block.clear();
        if (response.status() == 200) block.add(STATUS_200);
        else block.add(STATUS_LITERAL).add((char) 3).add(Integer.toString(response.status()));
        HeaderFields fields = response.fields();
        for (int i = 0; i < fields.count(); i++) {
            if (!isForwarded(fields.knownField(i))) continue;
            block.add(NEW_NAME);
            lowerCase(literal(fields.lineStart(i), fields.nameEnd(i)));
            literal(fields.valueStart(i), fields.valueEnd(i));
        }
        return block;
    }

    /// Returns whether the field is allowed in an HTTP/2 response. Source: RFC 9113 8.2.2, and RFC 9110 8.6, which
    /// HTTP/2 clients enforce.
    private boolean isForwarded(KnownField field) {
        if (field == KnownField.CONTENT_LENGTH) return response.status() >= 200 && response.status() != 204;
        return !field.isHopByHop() && field != KnownField.TRANSFER_ENCODING;
    }

    /// Appends a string literal and returns the offset of its content in the block.
    private int literal(int from, int to) {
        int length = to - from;
        block.add((char) Math.min(length, 0x7f));
        if (length >= 0x7f) {
            int rest = length - 0x7f;
            for (; rest >= 0x80; rest >>>= 7) block.add((char) (rest & 0x7f | 0x80));
            block.add((char) rest);
        }
        int start = block.length();
        block.add(head, from, to);
        return start;
    }

    private void lowerCase(int from) {
        byte[] bytes = block.array();
        for (int i = from; i < block.length(); i++) if (bytes[i] >= 'A' && bytes[i] <= 'Z') bytes[i] |= 0x20;
    }
}
