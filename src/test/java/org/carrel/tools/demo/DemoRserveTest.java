package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.server.lifecycle.StartException;
import org.junit.jupiter.api.Test;

class DemoRserveTest {
    private static final DefaultPaths PATHS = new DefaultPaths(Path.of("/s"), Path.of("/s"), Path.of("/s/r"));

    private final List<String> messages = new ArrayList<>();

    @Test
    void a_port_in_use_fails_the_start_if_explicit_and_otherwise_disables_rserve() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> DemoRserve.of(Optional.of(port)).checkPort(messages::add))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("port " + port, "--rserve-port 0");
            assertThat(new DemoRserve(port, false).checkPort(messages::add).port())
                    .isZero();
        }
        assertThat(messages).singleElement().asString().contains("continues without Rserve", "--rserve-port PORT");
    }

    @Test
    void port_zero_disables_rserve() throws Exception {
        assertThat(DemoRserve.of(Optional.of(0)).checkPort(messages::add).arguments())
                .containsExactly("--rserve-port", "0");
        DemoSettings demo =
                DemoSettings.of(DemoNode.STANDALONE, 8080, Optional.empty(), PATHS, MachineSize.detect(), false);
        assertThat(DemoRserve.of(Optional.of(0))
                        .applyTo(demo, DemoNode.STANDALONE)
                        .rserve())
                .isEmpty();
        assertThat(DemoRserve.of(Optional.of(6312))
                        .applyTo(demo, DemoNode.STANDALONE)
                        .rserve())
                .isPresent();
        assertThat(DemoRserve.of(Optional.empty()).port()).isEqualTo(6311);
        assertThatThrownBy(() -> DemoRserve.of(Optional.of(70_000)))
                .hasMessageContaining("between 0 (no Rserve) and 65535");
    }
}
