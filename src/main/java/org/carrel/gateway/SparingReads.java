package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/// The reads of one channel, which copy little of a body that can be left to `SplicePipe`.
final class SparingReads extends RecvByteBufAllocator.DelegatingHandle
        implements RecvByteBufAllocator, RecvByteBufAllocator.ExtendedHandle {
    enum Size {
        USUAL(Integer.MAX_VALUE),
        /// with room for a body that isn't large
        HEAD(16 * 1024),
        /// A channel learns that bytes have come only by reading some.
        PEEK(64);

        private final int mostBytes;

        Size(int mostBytes) {
            this.mostBytes = mostBytes;
        }
    }

    private Size size = Size.USUAL;

    SparingReads() {
        super(Transport.READS.newHandle());
    }

    void next(Size wanted) {
        size = wanted;
    }

    @Override
    public ExtendedHandle newHandle() {
        return this;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(Math.min(size.mostBytes, guess()));
    }

    /// `SplicePipe` has taken all there was, or as much as one connection may at a time.
    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
        return size != Size.PEEK && ((ExtendedHandle) delegate()).continueReading(maybeMore);
    }
}
