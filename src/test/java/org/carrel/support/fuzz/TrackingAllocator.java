package org.carrel.support.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// Fails when it is closed before all of its buffers are released. Netty's own leak detector waits for a garbage
/// collection, so it cannot name the input that caused a leak.
public final class TrackingAllocator extends AbstractByteBufAllocator implements AutoCloseable {
    private final List<ByteBuf> buffers = new ArrayList<>();

    public ByteBuf copyOf(byte[] bytes) {
        return buffer(bytes.length).writeBytes(bytes);
    }

    /// Returns a channel that allocates its buffers here.
    public EmbeddedChannel channel(ChannelHandler... handlers) {
        EmbeddedChannel channel = new EmbeddedChannel(handlers);
        channel.config().setAllocator(this);
        channel.freezeTime();
        return channel;
    }

    /// Releases the queued buffers, and returns their content with one character for each byte.
    public static String drain(Queue<Object> queue) {
        StringBuilder content = new StringBuilder();
        while (queue.poll() instanceof ByteBuf buffer) {
            content.append(buffer.toString(ISO_8859_1));
            buffer.release();
        }
        return content.toString();
    }

    @Override
    protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
        buffers.add(new UnpooledHeapByteBuf(this, capacity, maxCapacity));
        return buffers.getLast();
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
        return newHeapBuffer(capacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }

    @Override
    public void close() {
        assertThat(buffers).as("leaked buffers").noneMatch(buffer -> buffer.refCnt() > 0);
    }
}
