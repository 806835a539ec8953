package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import org.junit.jupiter.api.Test;

class PeerWebSocketCodecTest {
    @Test
    void a_peer_that_was_not_reading_gets_one_pong_for_its_latest_ping() {
        EmbeddedChannel channel = new EmbeddedChannel();
        PeerWebSocketCodec.install(channel);
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        for (byte i = 1; i <= 3; i++)
            channel.writeInbound(new PingWebSocketFrame(Unpooled.wrappedBuffer(new byte[] {i})));
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();
        assertThat(channel.outboundMessages())
                .containsExactly(new PongWebSocketFrame(Unpooled.wrappedBuffer(new byte[] {3})));
        channel.finishAndReleaseAll();
    }
}
