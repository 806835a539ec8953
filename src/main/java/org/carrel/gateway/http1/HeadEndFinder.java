package org.carrel.gateway.http1;

import io.netty.buffer.ByteBuf;

/// Finds the end of an HTTP head that may arrive in several pieces. Each byte is scanned only once.
public final class HeadEndFinder {
    private final int maxBytes;
    private int scanned;
    private int lineStart;

    /// @param maxBytes the maximum size of a head, including its final empty line
    public HeadEndFinder(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    public void reset() {
        scanned = 0;
        lineStart = 0;
    }

    /// @param in the bytes received so far. On every call, the reader index must be at the head's first byte.
    /// @return the length of the head including its empty line, or -1 if more bytes are needed
    /// @throws BadMessageException as soon as a bare line feed is found or the head exceeds the size limit
    public int find(ByteBuf in) throws BadMessageException {
        int base = in.readerIndex();
        int end = Math.min(in.readableBytes(), maxBytes);
        while (scanned < end) {
            int found = in.indexOf(base + scanned, base + end, (byte) '\n');
            if (found < 0) {
                scanned = end;
                break;
            }
            int feed = found - base;
            if (feed == lineStart || in.getByte(found - 1) != '\r')
                throw BadMessageException.bad("the headers contain a line feed without a carriage return");
            scanned = feed + 1;
            if (feed == lineStart + 1) return scanned;
            lineStart = scanned;
        }
        if (in.readableBytes() >= maxBytes) throw new BadMessageException(431, "the headers are too large");
        return -1;
    }
}
