package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import org.jspecify.annotations.Nullable;

/// Buffers the part of a request body that has been received but not consumed. Flow control initially limits the buffer
/// to 64 KiB. After the first call to `take`, the limit is `WINDOW_BYTES`. Source: RFC 9113 5.2 and 8.1.1.
final class IncomingBody {
    /// The flow control window, which allows 5 MB per second at a round-trip time of 50 ms.
    private static final int WINDOW_BYTES = 256 * 1024;

    private static final int MIN_WINDOW_INCREMENT = 16 * 1024;

    private @Nullable ByteBuf buffered;
    private int window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int targetWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long declaredLength = -1;
    private long received;

    /// @param length the declared content length, or -1 if there is none
    void setDeclaredLength(long length) {
        declaredLength = length;
    }

    /// @param counted the size of a frame's payload, including padding
    boolean allows(int counted) {
        return counted <= window;
    }

    /// Returns whether this many more bytes are consistent with the declared content length.
    boolean matchesDeclaredLength(int more, boolean last) {
        return declaredLength < 0 || (last ? received + more == declaredLength : received + more <= declaredLength);
    }

    /// Buffers a copy of a frame's data. Without the copy, each small frame would keep a larger read buffer in
    /// memory.
    void put(ByteBuf data, int counted) {
        window -= counted;
        received += data.readableBytes();
        if (!data.isReadable()) return;
        if (buffered == null) buffered = data.alloc().directBuffer(data.readableBytes());
        buffered.writeBytes(data);
    }

    boolean isEmpty() {
        return buffered == null;
    }

    /// Removes and returns the buffered data. The caller must release the buffer.
    ByteBuf take() {
        ByteBuf taken = buffered == null ? Unpooled.EMPTY_BUFFER : buffered;
        buffered = null;
        targetWindow = WINDOW_BYTES;
        return taken;
    }

    /// Returns the increment for a WINDOW_UPDATE frame, or 0 if the increment is too small to be worth sending.
    int credit() {
        int more = targetWindow - window - (buffered == null ? 0 : buffered.readableBytes());
        if (more < MIN_WINDOW_INCREMENT) return 0;
        window += more;
        return more;
    }
}
