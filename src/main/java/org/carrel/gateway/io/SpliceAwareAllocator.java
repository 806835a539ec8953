package org.carrel.gateway.io;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// Sizes the read buffers of one channel. A normal read copies data, whereas `SplicePipe` does not. The buffers
/// therefore stay small whenever `SplicePipe` can transfer an HTTP body.
public final class SpliceAwareAllocator extends RecvByteBufAllocator.DelegatingHandle
        implements RecvByteBufAllocator, RecvByteBufAllocator.ExtendedHandle {
    public enum Size {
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

    public SpliceAwareAllocator() {
        super(Transport.READS.newHandle());
    }

    public void setNextSize(Size wanted) {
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

    /// Stops reading after a `PEEK` read. By then, `SplicePipe` has either transferred all available data or
    /// reached its limit for one call.
    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
        return size != Size.PEEK && ((ExtendedHandle) delegate()).continueReading(maybeMore);
    }
}
