package org.carrel.gateway.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.BodyFraming;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.HeadEndFinder;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.io.PendingBytes;
import org.jspecify.annotations.Nullable;

/// Splits a client's input into request heads and bodies.
///
/// Reading from the client pauses while unprocessed data remains. The buffer therefore holds at most one head of
/// limited size, plus the bytes that arrived together with the end of that head.
final class RequestReader {
    private static final byte[] NOTHING = new byte[0];

    private final ByteBufAllocator allocator;
    private final HeadEndFinder headEnd;
    private @Nullable ByteBuf pending;
    private byte[] head = NOTHING;
    private int headLength;
    private BodyFraming body = BodyFraming.none();

    RequestReader(GatewayLimits limits, ByteBufAllocator allocator) {
        this.allocator = allocator;
        this.headEnd = new HeadEndFinder(limits.sizes().headBytes());
    }

    /// @param in the received data; the reader takes ownership of it
    void put(ByteBuf in) {
        pending = PendingBytes.join(allocator, pending, in);
    }

    boolean hasBytes() {
        return pending != null && pending.isReadable();
    }

    /// Returns whether the reader holds no buffer. The reader keeps even a fully consumed buffer until
    /// `releaseIfConsumed` is called.
    boolean isEmpty() {
        return pending == null;
    }

    /// Consumes the next request head if the head is complete. Call this method only if there are buffered bytes.
    /// @return true if a head was consumed and `parse` can be called
    boolean takeHead() throws BadMessageException {
        ByteBuf in = waiting();
        byte first = in.getByte(in.readerIndex());
        if (first < 'A' || first > 'Z') throw new BadMessageException(400, "the request is not valid HTTP");
        int length = headEnd.find(in);
        if (length < 0) return false;
        headEnd.reset();
        if (head.length < length) head = new byte[Math.max(512, length + 128)];
        in.readBytes(head, 0, length);
        headLength = length;
        return true;
    }

    /// Puts the current head back in front of the unprocessed bytes.
    void unreadHead() {
        ByteBuf rest = waiting();
        ByteBuf all = allocator
                .directBuffer(headLength + rest.readableBytes())
                .writeBytes(head, 0, headLength)
                .writeBytes(rest);
        release();
        pending = all;
    }

    /// Parses the current request head.
    void parse(RawRequest into) throws BadMessageException {
        into.parse(head, headLength);
    }

    /// Starts reading the request's body. If the body is chunked, validates the chunks received so far, before the
    /// request is forwarded.
    void startBody(RawRequest request) throws BadMessageException {
        body = BodyFraming.of(request);
        if (request.isChunked()) BodyFraming.chunked().take(waiting(), ChunkTracker.Sink.NONE);
    }

    /// Delivers the buffered body data to the exchange. The connection may close during this call.
    /// @return whether the body is complete
    boolean deliverBody(Exchange exchange) throws BadMessageException {
        ByteBuf in = waiting();
        if (exchange.takesFraming()) {
            int taken = body.take(in, ChunkTracker.Sink.NONE);
            if (taken > 0) exchange.body(in.readRetainedSlice(taken));
        } else {
            int taken = body.take(in, (data, from, length) -> exchange.body(data.retainedSlice(from, length)));
            in.skipBytes(taken);
        }
        return body.isDone();
    }

    /// Stops reading HTTP after a protocol upgrade.
    /// @return the remaining buffered bytes, which the caller must release
    ByteBuf takeRest() {
        ByteBuf rest = pending == null ? Unpooled.EMPTY_BUFFER : pending;
        pending = null;
        head = NOTHING;
        return rest;
    }

    /// Returns a copy of the unprocessed bytes.
    byte[] waitingBytes() {
        ByteBuf in = waiting();
        byte[] bytes = new byte[in.readableBytes()];
        in.getBytes(in.readerIndex(), bytes);
        return bytes;
    }

    void releaseIfConsumed() {
        if (pending != null && !pending.isReadable()) release();
    }

    void release() {
        if (pending != null) pending.release();
        pending = null;
    }

    private ByteBuf waiting() {
        return pending == null ? Unpooled.EMPTY_BUFFER : pending;
    }
}
