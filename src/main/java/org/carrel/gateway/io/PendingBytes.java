package org.carrel.gateway.io;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// Accumulates received bytes that cannot be processed yet.
public final class PendingBytes {
    private PendingBytes() {}

    /// Concatenates two buffers and takes ownership of both. Neither is written to, because slices of them may
    /// still be in use.
    public static ByteBuf join(ByteBufAllocator allocator, @Nullable ByteBuf earlier, ByteBuf later) {
        if (earlier == null) return later;
        if (!earlier.isReadable()) {
            earlier.release();
            return later;
        }
        int total = earlier.readableBytes() + later.readableBytes();
        try {
            return allocator
                    .directBuffer(Math.max(1024, total + total / 2))
                    .writeBytes(earlier)
                    .writeBytes(later);
        } finally {
            earlier.release();
            later.release();
        }
    }
}
