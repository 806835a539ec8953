package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.Bytes;
import org.carrel.gateway.http1.Fields;
import org.carrel.gateway.http1.HeadEnd;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawResponse;

/// Makes a block of fields of an HTTP/1.1 answer's head. All are literals that no table remembers: the sessions that
/// share a connection learn nothing of each other's fields by their length. Reused by one event loop.
///
/// Source: RFC 7541 5 and 6.2.2; 7.1 for what a table gives away.
public final class AnswerFields {
    /// what the gateway may have added to as many fields as a workload may send
    private static final int ADDED_FIELDS = 8;

    private static final char STATUS_200 = 0x88;
    private static final char STATUS_LITERAL = 0x08;
    private static final char NEW_NAME = 0x00;

    private final HeadEnd headEnd = new HeadEnd(Integer.MAX_VALUE);
    private final RawResponse answer;
    private final Bytes block = new Bytes(1024);
    private byte[] head = new byte[1024];

    public AnswerFields(int mostFields) {
        answer = new RawResponse(mostFields + ADDED_FIELDS);
    }

    /// @param in begins with a whole head, which is read from it
    /// @return holds until the next call
    RawResponse read(ByteBuf in) throws BadMessageException {
        headEnd.reset();
        int length = headEnd.find(in);
        if (length < 0)
            throw new IllegalStateException("internal error: the response headers must be written in a single buffer");
        if (head.length < length) head = new byte[2 * length];
        in.readBytes(head, 0, length);
        answer.parse(head, length);
        return answer;
    }

    /// @return of the head that was read last; holds until the next call
    Bytes block() {
        block.clear();
        if (answer.status() == 200) block.add(STATUS_200);
        else block.add(STATUS_LITERAL).add((char) 3).add(Integer.toString(answer.status()));
        Fields fields = answer.fields();
        for (int i = 0; i < fields.count(); i++) {
            if (!isPassed(fields.meaning(i))) continue;
            block.add(NEW_NAME);
            lowerCase(literal(fields.lineStart(i), fields.nameEnd(i)));
            literal(fields.valueStart(i), fields.valueEnd(i));
        }
        return block;
    }

    /// Source: RFC 9113 8.2.2; RFC 9110 8.6, which clients hold against answers in HTTP/2
    private boolean isPassed(KnownField field) {
        if (field == KnownField.CONTENT_LENGTH) return answer.status() >= 200 && answer.status() != 204;
        return !field.isHopByHop() && field != KnownField.TRANSFER_ENCODING;
    }

    /// @return where its bytes begin in the block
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
