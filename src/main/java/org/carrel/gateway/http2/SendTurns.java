package org.carrel.gateway.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// Shares a connection among its streams. While its window and its socket have room, whoever has data sends it at
/// once; else the streams take turns, a frame each, so that a small answer passes a download. Priorities are ignored.
final class SendTurns {
    /// With so much waiting in all its streams, the connection has enough to send.
    private static final int PLENTY_BYTES = 512 * 1024;

    /// A stream whose data waits.
    interface Sender {
        /// Sends one frame, and joins again if it has more.
        /// @param shared what the connection's window allows
        void takeTurn(long shared);
    }

    private final Channel channel;
    private final Runnable wantsFlush;
    private final Deque<Sender> waiting = new ArrayDeque<>();
    private long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long heldBytes;

    /// @param wantsFlush called when a later `serve` has something to do
    SendTurns(Channel channel, Runnable wantsFlush) {
        this.channel = channel;
        this.wantsFlush = wantsFlush;
    }

    /// @return how many bytes of data a stream may send now, without waiting for its turn
    long free() {
        return waiting.isEmpty() && channel.isWritable() ? window : 0;
    }

    void spend(int bytes) {
        window -= bytes;
    }

    /// @return false when the window has grown beyond what one can be
    boolean widen(int bytes) {
        window += bytes;
        if (!waiting.isEmpty()) wantsFlush.run();
        return window <= Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE;
    }

    /// @param bytes that a stream holds more than before, or less
    void held(int bytes) {
        heldBytes += bytes;
    }

    boolean hasPlenty() {
        return heldBytes > PLENTY_BYTES;
    }

    void join(Sender stream) {
        waiting.addLast(stream);
        wantsFlush.run();
    }

    void leave(Sender stream) {
        waiting.remove(stream);
    }

    /// Lets those send who wait, as long as there is room.
    void serve() {
        while (!waiting.isEmpty() && window > 0 && channel.isWritable())
            waiting.removeFirst().takeTurn(window);
    }
}
