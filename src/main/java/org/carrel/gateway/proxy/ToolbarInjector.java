package org.carrel.gateway.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.BodyFraming;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.HtmlHeadFinder;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;

/// Inserts the toolbar's script tag into the HTML head of a proxied page. The injector buffers the response until it
/// finds the insertion point, and then streams the rest. The search ends after 16 KiB or 1 second.
///
/// The injector adds the tag's length to any `Content-Length` header, and re-encodes a chunked body.
final class ToolbarInjector {
    private static final int MAX_BUFFERED_BYTES = 16 * 1024;
    private static final long MAX_BUFFER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final byte[] LAST_CHUNK = "0\r\n".getBytes(US_ASCII);

    private final byte[] scriptTag;
    private final byte[] responseHead;
    private final BodyFraming body;
    private final boolean close;
    private final long since;
    private final ByteArrayBuilder buffered = new ByteArrayBuilder(4096);
    private boolean decided;
    private boolean lastChunkSent;

    ToolbarInjector(byte[] scriptTag, RawResponse response, BodyFraming body, boolean close, long now) {
        this.scriptTag = scriptTag;
        this.responseHead = response.copyHead();
        this.body = body;
        this.close = close;
        this.since = now;
    }

    /// Consumes the body bytes in the buffer.
    /// @return the bytes to write now, which may be empty
    ByteBuf filter(ByteBuf in, ResponseRewrite rewrite, EventLoopContext loop) throws BadMessageException {
        ByteBuf out = Unpooled.buffer(in.readableBytes() + 256);
        int taken = body.take(in, new ChunkTracker.Sink() {
            @Override
            public void data(ByteBuf data, int from, int length) {
                if (decided) {
                    emit(out, data, from, length);
                    return;
                }
                buffer(data, from, length);
                int at = HtmlHeadFinder.insertionIndex(buffered.array(), buffered.length());
                if (at != HtmlHeadFinder.UNDECIDED || buffered.length() > MAX_BUFFERED_BYTES)
                    flushBuffered(out, at, rewrite, loop);
            }

            @Override
            public void trailers(ByteBuf data, int from, int length) {
                if (!decided) flushBuffered(out, HtmlHeadFinder.NONE, rewrite, loop);
                if (!lastChunkSent) out.writeBytes(LAST_CHUNK);
                lastChunkSent = true;
                out.writeBytes(data, from, length);
            }
        });
        in.skipBytes(taken);
        if (body.isDone() && !decided) flushBuffered(out, HtmlHeadFinder.NONE, rewrite, loop);
        return out;
    }

    /// Returns the remaining bytes of a body that ended because its connection closed.
    ByteBuf finish(ResponseRewrite rewrite, EventLoopContext loop) {
        ByteBuf out = Unpooled.buffer(256);
        if (!decided) flushBuffered(out, HtmlHeadFinder.NONE, rewrite, loop);
        return out;
    }

    ByteBuf tick(ResponseRewrite rewrite, EventLoopContext loop) {
        ByteBuf out = Unpooled.buffer(0);
        if (!decided && loop.now - since > MAX_BUFFER_NANOS) flushBuffered(out, HtmlHeadFinder.NONE, rewrite, loop);
        return out;
    }

    private void buffer(ByteBuf data, int from, int length) {
        byte[] copy = new byte[length];
        data.getBytes(from, copy);
        buffered.add(copy);
    }

    private void flushBuffered(ByteBuf out, int at, ResponseRewrite rewrite, EventLoopContext loop) {
        decided = true;
        RawResponse response = loop.reparse(responseHead);
        boolean found = at >= 0;
        rewrite.write(response, close, found ? scriptTag.length : 0, loop.out);
        out.writeBytes(loop.out.array(), 0, loop.out.length());
        ByteBuf all = Unpooled.wrappedBuffer(buffered.array(), 0, buffered.length());
        if (found) {
            all = Unpooled.wrappedBuffer(
                    all.slice(0, at), Unpooled.wrappedBuffer(scriptTag), all.slice(at, all.readableBytes() - at));
        }
        if (all.isReadable()) emit(out, all, 0, all.readableBytes());
        buffered.clear();
    }

    private void emit(ByteBuf out, ByteBuf data, int from, int length) {
        if (body.isChunked()) out.writeBytes((Integer.toHexString(length) + "\r\n").getBytes(US_ASCII));
        out.writeBytes(data, from, length);
        if (body.isChunked()) out.writeByte('\r').writeByte('\n');
    }
}
