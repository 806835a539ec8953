package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;

/// Parses the message headers in one direction of a QAP connection. Payloads are neither inspected nor buffered. Each
/// instance belongs to one event loop.
///
/// The header is little-endian (Rserve's `src/include/Rsrv.h`, QAP1 0103):
///
/// ```
/// 4 bytes  command; in a response 0x10001 or 0x10002, with the status in bits 24 to 30
/// 4 bytes  payload length, low half
/// 4 bytes  message ID
/// 4 bytes  payload length, high half
/// ```
final class QapStream {
    static final int HEADER_BYTES = 16;

    interface HeaderListener {
        /// Called at the start of each message.
        /// @param length the payload length, as an unsigned 64-bit number
        /// @return false to drop the message
        boolean onHeader(int command, long length, int id);
    }

    private final HeaderListener listener;
    private final byte[] header = new byte[HEADER_BYTES];
    private int headerLength;
    /// The unsigned number of payload bytes remaining in the current message.
    private long remaining;
    private boolean dropping;

    /// @param preambleBytes the number of bytes that precede the first message
    QapStream(int preambleBytes, HeaderListener listener) {
        this.remaining = preambleBytes;
        this.listener = listener;
    }

    /// @param in the received bytes, which this method either releases or forwards
    /// @param output receives the bytes to forward, in order
    void read(ByteBuf in, Consumer<ByteBuf> output) {
        int start = in.readerIndex();
        int end = in.writerIndex();
        int from = start;
        int at = start;
        while (at < end) {
            if (remaining != 0) {
                int part = Long.compareUnsigned(remaining, end - at) < 0 ? (int) remaining : end - at;
                at += part;
                remaining -= part;
                if (dropping) from = at;
            } else if (headerLength == 0 && end - at >= HEADER_BYTES) {
                startMessage(in.getIntLE(at), in.getIntLE(at + 4), in.getIntLE(at + 8), in.getIntLE(at + 12));
                if (dropping) {
                    forward(in, from, at, output);
                    from = at + HEADER_BYTES;
                }
                at += HEADER_BYTES;
            } else {
                forward(in, from, at, output);
                at = bufferHeader(in, at, end, output);
                from = at;
            }
        }
        if (from == start && from < end) output.accept(in);
        else {
            forward(in, from, end, output);
            in.release();
        }
    }

    /// Buffers a header that is split across reads, and forwards it once it is complete.
    private int bufferHeader(ByteBuf in, int at, int end, Consumer<ByteBuf> output) {
        int part = Math.min(HEADER_BYTES - headerLength, end - at);
        in.getBytes(at, header, headerLength, part);
        headerLength += part;
        if (headerLength == HEADER_BYTES) {
            headerLength = 0;
            ByteBuf whole = Unpooled.wrappedBuffer(header);
            startMessage(whole.getIntLE(0), whole.getIntLE(4), whole.getIntLE(8), whole.getIntLE(12));
            if (!dropping) output.accept(whole.copy());
        }
        return at + part;
    }

    private void startMessage(int command, int low, int id, int high) {
        remaining = Integer.toUnsignedLong(low) | Integer.toUnsignedLong(high) << 32;
        dropping = !listener.onHeader(command, remaining, id);
    }

    private static void forward(ByteBuf in, int from, int to, Consumer<ByteBuf> output) {
        if (to > from) output.accept(in.retainedSlice(from, to - from));
    }
}
