package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.Body;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.RawResponse;
import org.jspecify.annotations.Nullable;

/// Sends on a stream what was written as one HTTP/1.1 answer: its heads as fields, its body without the framing of
/// chunks. Trailers are dropped, as browsers drop them.
public final class AnswerFrames implements ChunkTracker.Sink {
    /// Heads aren't held back by a window; interim ones beyond these are dropped.
    private static final int INTERIM_HEADS = 16;

    private final ServerStream stream;
    private final AnswerFields fields;
    private final boolean headOnly;
    private @Nullable Body body;
    private int interim;

    /// @param headOnly the request was HEAD
    public AnswerFrames(ServerStream stream, AnswerFields fields, boolean headOnly) {
        this.stream = stream;
        this.fields = fields;
        this.headOnly = headOnly;
    }

    /// @param bytes the next ones of the answer, a head in one piece; they stay the caller's
    public void write(ByteBuf bytes) throws BadMessageException {
        while (body == null && bytes.isReadable()) head(bytes);
        Body follows = body;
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
        RawResponse answer = fields.read(bytes);
        if (answer.isInterim()) {
            if (++interim <= INTERIM_HEADS) stream.sendHeaders(fields.block(), false);
            return;
        }
        Body follows = answer.body(headOnly);
        body = follows;
        stream.sendHeaders(fields.block(), follows.isDone());
    }

    @Override
    public void data(ByteBuf in, int from, int length) {
        stream.sendData(in, from, length, false);
    }

    /// Nothing more is written.
    /// @return whether the answer is whole
    public boolean finish() {
        if (body == null) return false;
        if (body.endsWithClose()) end();
        return body.endsWithClose() || body.isDone();
    }

    private void end() {
        stream.sendData(Unpooled.EMPTY_BUFFER, 0, 0, true);
    }
}
