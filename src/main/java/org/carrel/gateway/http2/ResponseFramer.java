package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.BodyFraming;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.RawResponse;
import org.jspecify.annotations.Nullable;

/// Converts an HTTP/1.1 response to frames on an HTTP/2 stream. Heads become header blocks, and chunk framing is
/// removed from the body. Trailers are dropped, because browsers ignore them.
public final class ResponseFramer implements ChunkTracker.Sink {
    /// The maximum number of interim (1xx) responses per request. Further interim responses are dropped. The limit
    /// is needed because HTTP/2 flow control does not apply to headers.
    private static final int MAX_INTERIM_RESPONSES = 16;

    private final ServerStream stream;
    private final ResponseHeaderEncoder encoder;
    private final boolean headOnly;
    private @Nullable BodyFraming body;
    private int interim;

    /// @param headOnly whether the request method was HEAD
    public ResponseFramer(ServerStream stream, ResponseHeaderEncoder encoder, boolean headOnly) {
        this.stream = stream;
        this.encoder = encoder;
        this.headOnly = headOnly;
    }

    /// @param bytes the next part of the response. A response head must not be split across calls. The caller keeps
    ///     ownership of the buffer.
    public void write(ByteBuf bytes) throws BadMessageException {
        while (body == null && bytes.isReadable()) head(bytes);
        BodyFraming follows = body;
        if (follows == null || follows.isDone() || !bytes.isReadable()) return;
        if (follows.isChunked()) {
            follows.take(bytes, this);
            if (follows.isDone()) end();
        } else {
            int taken = follows.take(bytes, ChunkTracker.Sink.NONE);
            stream.sendData(bytes, bytes.readerIndex(), taken, follows.isDone());
        }
    }

    private void head(ByteBuf bytes) throws BadMessageException {
        RawResponse response = encoder.read(bytes);
        if (response.isInterim()) {
            if (++interim <= MAX_INTERIM_RESPONSES) stream.sendHeaders(encoder.block(), false);
            return;
        }
        BodyFraming follows = response.body(headOnly);
        body = follows;
        stream.sendHeaders(encoder.block(), follows.isDone());
    }

    @Override
    public void data(ByteBuf in, int from, int length) {
        stream.sendData(in, from, length, false);
    }

    /// Signals that nothing more will be written.
    /// @return whether the response is complete
    public boolean finish() {
        if (body == null) return false;
        if (body.endsWithClose()) end();
        return body.endsWithClose() || body.isDone();
    }

    private void end() {
        stream.sendData(Unpooled.EMPTY_BUFFER, 0, 0, true);
    }
}
