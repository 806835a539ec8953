package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;

/// Finds the message boundaries in one direction of an Rserve (QAP) connection. A transport such as WebSocket needs
/// them to send each message as a unit. `QapStream` describes the message format.
final class QapMessageBoundaries {
    private final byte[] header = new byte[QapStream.HEADER_BYTES];
    private int headerLength;
    /// The number of payload bytes remaining in the current message.
    private long remaining;

    /// Scans the buffer up to the end of the current message, without moving the reader index.
    /// @return the number of bytes scanned, which is at least 1 unless the buffer is empty
    int scan(ByteBuf bytes) {
        int at = bytes.readerIndex();
        int end = bytes.writerIndex();
        if (isAtEnd()) headerLength = 0;
        while (headerLength < header.length && at < end) {
            header[headerLength++] = bytes.getByte(at++);
            if (headerLength == header.length) remaining = length();
        }
        if (headerLength == header.length) {
            int part = Long.compareUnsigned(remaining, end - at) < 0 ? (int) remaining : end - at;
            remaining -= part;
            at += part;
        }
        return at - bytes.readerIndex();
    }

    /// Returns whether the last byte scanned completed a message.
    boolean isAtEnd() {
        return headerLength == header.length && remaining == 0;
    }

    private long length() {
        return unsignedIntAt(4) | unsignedIntAt(12) << 32;
    }

    private long unsignedIntAt(int from) {
        return header[from] & 0xff
                | (header[from + 1] & 0xff) << 8
                | (header[from + 2] & 0xff) << 16
                | (header[from + 3] & 0xffL) << 24;
    }
}
