package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import org.jspecify.annotations.Nullable;

/// What comes of a request's body and hasn't been taken yet. Its client may send only as much as was taken, so at most
/// `WINDOW_BYTES` wait here, and 64 KiB of a body that nobody has begun to take. Source: RFC 9113 5.2 and 8.1.1.
final class IncomingBody {
    /// What may be on its way: 5 MB a second where a round trip takes 50 ms.
    private static final int WINDOW_BYTES = 256 * 1024;

    private static final int SMALLEST_CREDIT = 16 * 1024;

    private @Nullable ByteBuf held;
    private int allowed = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int wanted = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long announced = -1;
    private long received;

    /// @param length -1 when none was told
    void announce(long length) {
        announced = length;
    }

    /// @param counted bytes of a frame, padding included
    boolean allows(int counted) {
        return counted <= allowed;
    }

    /// Whether this many more bytes agree with the length that was told.
    boolean agrees(int more, boolean last) {
        return announced < 0 || (last ? received + more == announced : received + more <= announced);
    }

    /// Copies, so that many small frames hold no more than their bytes.
    void put(ByteBuf data, int counted) {
        allowed -= counted;
        received += data.readableBytes();
        if (!data.isReadable()) return;
        if (held == null) held = data.alloc().directBuffer(data.readableBytes());
        held.writeBytes(data);
    }

    boolean isEmpty() {
        return held == null;
    }

    /// @return to be released by the caller
    ByteBuf take() {
        ByteBuf taken = held == null ? Unpooled.EMPTY_BUFFER : held;
        held = null;
        wanted = WINDOW_BYTES;
        return taken;
    }

    /// @return how much more the client is now to be allowed; 0 when that isn't worth a frame
    int credit() {
        int more = wanted - allowed - (held == null ? 0 : held.readableBytes());
        if (more < SMALLEST_CREDIT) return 0;
        allowed += more;
        return more;
    }
}
