package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.junit.jupiter.api.Test;

/// Reads the congestion control algorithm of the gateway's listener from the kernel.
class LoopbackPacingTest {
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_CONGESTION = 13;
    private static final int MAX_NAME_BYTES = 16;

    @Test
    void a_loopback_listener_uses_an_algorithm_without_pacing() throws IOException {
        assertThat(algorithmOn("127.0.0.1")).isEqualTo("reno");
    }

    @Test
    void a_listener_for_other_machines_keeps_the_system_default() throws IOException {
        assertThat(algorithmOn("0.0.0.0"))
                .isEqualTo(Files.readAllLines(Path.of("/proc/sys/net/ipv4/tcp_congestion_control"))
                        .getFirst());
    }

    private static String algorithmOn(String host) throws IOException {
        try (var fixture = new GatewayFixture(GatewaySettings.on(new InetSocketAddress(host, 0)))) {
            ListeningSocket listener = fixture.gateway().duplicateListeners().getFirst();
            try {
                ByteBuffer name = ByteBuffer.allocateDirect(MAX_NAME_BYTES);
                new Socket(listener.descriptor()).getRawOpt(IPPROTO_TCP, TCP_CONGESTION, name);
                return US_ASCII.decode(name.clear()).toString().trim();
            } finally {
                listener.close();
            }
        }
    }
}
