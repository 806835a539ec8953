package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StallTest {
    private static final long PATIENCE = 10;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Stall stall = new Stall();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void a_client_for_whom_nothing_waits_never_stalls() {
        for (long now = 0; now < 10 * PATIENCE; now++)
            assertThat(stall.isOver(PATIENCE, channel, now)).isFalse();
    }

    @Test
    void who_takes_one_large_write_byte_by_byte_stalls_only_when_that_stops() {
        channel.write(Unpooled.wrappedBuffer(new byte[1000]));
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        waiting.addFlush();
        for (long now = 0; now <= 100; now++) {
            waiting.progress(1);
            assertThat(stall.isOver(PATIENCE, channel, now)).isFalse();
        }
        assertThat(stall.isOver(PATIENCE, channel, 100 + PATIENCE)).isFalse();
        assertThat(stall.isOver(PATIENCE, channel, 100 + PATIENCE + 1)).isTrue();
    }
}
