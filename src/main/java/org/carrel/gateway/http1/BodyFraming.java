package org.carrel.gateway.http1;

import io.netty.buffer.ByteBuf;

/// Tracks which of the bytes after an HTTP head belong to the message body.
public abstract sealed class BodyFraming {
    public static BodyFraming none() {
        return new FixedLength(0);
    }

    public static BodyFraming of(long length) {
        return new FixedLength(length);
    }

    public static BodyFraming chunked() {
        return new Chunked();
    }

    public static BodyFraming untilClose() {
        return new UntilClose();
    }

    public static BodyFraming of(RawRequest request) {
        return request.isChunked() ? chunked() : of(Math.max(0, request.contentLength()));
    }

    /// Returns how many of the readable bytes belong to the body, and counts them as consumed.
    public abstract int take(ByteBuf in, ChunkTracker.Sink sink) throws BadMessageException;

    public abstract boolean isDone();

    /// Returns how many upcoming bytes certainly belong to the body and therefore need no inspection.
    public long skippableBytes() {
        return 0;
    }

    /// Counts bytes as consumed without inspecting them.
    /// @param bytes at most the value of `skippableBytes`
    public void skip(long bytes) {}

    /// Returns whether the end of the body is marked by closing the connection.
    public boolean endsWithClose() {
        return false;
    }

    public boolean isChunked() {
        return false;
    }

    private static final class FixedLength extends BodyFraming {
        private long remaining;

        FixedLength(long length) {
            remaining = length;
        }

        @Override
        public int take(ByteBuf in, ChunkTracker.Sink sink) {
            int taken = (int) Math.min(remaining, in.readableBytes());
            if (taken > 0) sink.data(in, in.readerIndex(), taken);
            remaining -= taken;
            return taken;
        }

        @Override
        public long skippableBytes() {
            return remaining;
        }

        @Override
        public void skip(long bytes) {
            remaining -= bytes;
        }

        @Override
        public boolean isDone() {
            return remaining == 0;
        }
    }

    private static final class Chunked extends BodyFraming {
        private final ChunkTracker tracker = new ChunkTracker();

        @Override
        public int take(ByteBuf in, ChunkTracker.Sink sink) throws BadMessageException {
            return tracker.advance(in, in.readerIndex(), in.writerIndex(), sink) - in.readerIndex();
        }

        @Override
        public boolean isDone() {
            return tracker.isDone();
        }

        @Override
        public boolean isChunked() {
            return true;
        }
    }

    private static final class UntilClose extends BodyFraming {
        @Override
        public int take(ByteBuf in, ChunkTracker.Sink sink) {
            sink.data(in, in.readerIndex(), in.readableBytes());
            return in.readableBytes();
        }

        @Override
        public boolean isDone() {
            return false;
        }

        @Override
        public boolean endsWithClose() {
            return true;
        }
    }
}
