package org.carrel.gateway.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// Shares an HTTP/2 connection among its streams. While the flow control window and the socket have space, streams send
/// immediately. Otherwise the streams take turns and send one frame each, so that a download does not block a small
/// response. Stream priorities are ignored.
final class SendScheduler {
    /// The limit on unsent data across all streams of the connection. Above this limit, the streams stop accepting
    /// data.
    private static final int MAX_BUFFERED_BYTES = 512 * 1024;

    /// A stream that has buffered data to send.
    interface Sender {
        /// Sends one frame, and queues the stream again if it has more data.
        /// @param connectionWindow the number of bytes that the connection's window allows
        void takeTurn(long connectionWindow);
    }

    private final Channel channel;
    private final Runnable wantsFlush;
    private final Deque<Sender> waiting = new ArrayDeque<>();
    private long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long bufferedBytes;

    /// @param wantsFlush called when streams are waiting to send. The callback must arrange a later call to
    ///     `sendQueued`.
    SendScheduler(Channel channel, Runnable wantsFlush) {
        this.channel = channel;
        this.wantsFlush = wantsFlush;
    }

    /// Returns the number of bytes that a stream may send immediately, without being queued.
    long sendableBytes() {
        return waiting.isEmpty() && channel.isWritable() ? window : 0;
    }

    void consumeWindow(int bytes) {
        window -= bytes;
    }

    /// @return false if the window now exceeds the protocol's maximum
    boolean increaseWindow(int bytes) {
        window += bytes;
        if (!waiting.isEmpty()) wantsFlush.run();
        return window <= Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE;
    }

    /// @param bytes the change in a stream's buffered data, which may be negative
    void addBufferedBytes(int bytes) {
        bufferedBytes += bytes;
    }

    boolean isBufferFull() {
        return bufferedBytes > MAX_BUFFERED_BYTES;
    }

    void enqueue(Sender stream) {
        waiting.addLast(stream);
        wantsFlush.run();
    }

    void remove(Sender stream) {
        waiting.remove(stream);
    }

    /// Lets the queued streams send while the window and the socket have space.
    void sendQueued() {
        while (!waiting.isEmpty() && window > 0 && channel.isWritable())
            waiting.removeFirst().takeTurn(window);
    }
}
