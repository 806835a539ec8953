package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;

/// Finds where QAP messages end in one direction, for those who must send each as one piece. See `QapStream` for what a
/// message looks like.
final class QapEnds {
    private final byte[] header = new byte[QapStream.HEADER];
    private int held;
    /// of the present message, behind its header
    private long left;

    /// Goes on over the next bytes, as far as they belong to one message.
    /// @return how many, at least 1 where there is one; nothing is read
    int next(ByteBuf bytes) {
        int at = bytes.readerIndex();
        int end = bytes.writerIndex();
        if (isAtEnd()) held = 0;
        while (held < header.length && at < end) {
            header[held++] = bytes.getByte(at++);
            if (held == header.length) left = length();
        }
        if (held == header.length) {
            int part = Long.compareUnsigned(left, end - at) < 0 ? (int) left : end - at;
            left -= part;
            at += part;
        }
        return at - bytes.readerIndex();
    }

    /// whether a message is whole, and no other has begun
    boolean isAtEnd() {
        return held == header.length && left == 0;
    }

    private long length() {
        return number(4) | number(12) << 32;
    }

    private long number(int from) {
        return header[from] & 0xff
                | (header[from + 1] & 0xff) << 8
                | (header[from + 2] & 0xff) << 16
                | (header[from + 3] & 0xffL) << 24;
    }
}
