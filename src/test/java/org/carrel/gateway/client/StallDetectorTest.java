package org.carrel.gateway.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private static final long TIMEOUT = 10;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final StallDetector stall = new StallDetector();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void a_client_with_no_pending_output_never_stalls() {
        for (long now = 0; now < 10 * TIMEOUT; now++)
            assertThat(stall.isStalled(TIMEOUT, channel, now)).isFalse();
    }

    @Test
    void a_client_that_reads_byte_by_byte_stalls_only_when_it_stops_reading() {
        channel.write(Unpooled.wrappedBuffer(new byte[1000]));
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        waiting.addFlush();
        for (long now = 0; now <= 100; now++) {
            waiting.progress(1);
            assertThat(stall.isStalled(TIMEOUT, channel, now)).isFalse();
        }
        assertThat(stall.isStalled(TIMEOUT, channel, 100 + TIMEOUT)).isFalse();
        assertThat(stall.isStalled(TIMEOUT, channel, 100 + TIMEOUT + 1)).isTrue();
    }
}
