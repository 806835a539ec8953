package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// Sizes the read buffers of one channel, so that little of a body is copied when `SplicePipe` can transfer it instead.
final class SpliceAwareAllocator extends RecvByteBufAllocator.DelegatingHandle
        implements RecvByteBufAllocator, RecvByteBufAllocator.ExtendedHandle {
    enum Size {
        DEFAULT(Integer.MAX_VALUE),
        /// Large enough for a response head and a small body.
        HEAD(16 * 1024),
        /// A minimal read, which is needed because a channel detects incoming data only by reading some of it.
        PEEK(64);

        private final int maxBytes;

        Size(int maxBytes) {
            this.maxBytes = maxBytes;
        }
    }

    private Size size = Size.DEFAULT;

    SpliceAwareAllocator() {
        super(Transport.READS.newHandle());
    }

    void setNextSize(Size wanted) {
        size = wanted;
    }

    @Override
    public ExtendedHandle newHandle() {
        return this;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(Math.min(size.maxBytes, guess()));
    }

    /// Stops after a minimal read, because `SplicePipe` has then transferred all available data or this
    /// connection's share.
    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
        return size != Size.PEEK && ((ExtendedHandle) delegate()).continueReading(maybeMore);
    }
}
