package org.carrel.gateway.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class DeferredFlushesTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final DeferredFlushes flushes = new DeferredFlushes(loop::add);

    @Test
    void schedules_one_task_per_batch() {
        EmbeddedChannel one = written();
        EmbeddedChannel other = written();
        flushes.add(one);
        flushes.add(other);
        flushes.add(one);

        assertThat(loop).hasSize(1);
        assertThat(one.outboundMessages()).isEmpty();
        loop.remove().run();

        assertThat(one.outboundMessages()).hasSize(1);
        assertThat(other.outboundMessages()).hasSize(1);
    }

    @Test
    void the_next_batch_gets_its_own_task() {
        flushes.add(written());
        loop.remove().run();
        EmbeddedChannel next = written();
        flushes.add(next);

        loop.remove().run();

        assertThat(next.outboundMessages()).hasSize(1);
    }

    @Test
    void a_flush_can_add_another_channel() {
        EmbeddedChannel second = written();
        EmbeddedChannel first = new EmbeddedChannel() {
            @Override
            public EmbeddedChannel flush() {
                flushes.add(second);
                return this;
            }
        };
        flushes.add(first);

        loop.remove().run();

        assertThat(second.outboundMessages()).hasSize(1);
        assertThat(loop).isEmpty();
    }

    private static EmbeddedChannel written() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.write(Unpooled.wrappedBuffer(new byte[] {1}));
        return channel;
    }
}
