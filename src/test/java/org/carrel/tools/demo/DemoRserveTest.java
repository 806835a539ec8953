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
import org.carrel.server.StartException;
import org.junit.jupiter.api.Test;

class DemoRserveTest {
    private static final DefaultPaths PLACES = new DefaultPaths(Path.of("/s"), Path.of("/s"), Path.of("/s/r"));

    private final List<String> said = new ArrayList<>();

    @Test
    void a_port_that_somebody_has_ends_the_start_when_it_was_asked_for_and_else_only_rserve() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> DemoRserve.of(Optional.of(port)).free(said::add))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("port " + port, "--rserve-port 0");
            assertThat(new DemoRserve(port, false).free(said::add).port()).isZero();
        }
        assertThat(said).singleElement().asString().contains("continues without Rserve", "--rserve-port PORT");
    }

    @Test
    void without_a_port_there_is_none() throws Exception {
        assertThat(DemoRserve.of(Optional.of(0)).free(said::add).words()).containsExactly("--rserve-port", "0");
        DemoSettings demo = DemoSettings.of(DemoNode.ALONE, 8080, Optional.empty(), PLACES, MachineSize.here(), false);
        assertThat(DemoRserve.of(Optional.of(0)).in(demo, DemoNode.ALONE).rserve())
                .isEmpty();
        assertThat(DemoRserve.of(Optional.of(6312)).in(demo, DemoNode.ALONE).rserve())
                .isPresent();
        assertThat(DemoRserve.of(Optional.empty()).port()).isEqualTo(6311);
        assertThatThrownBy(() -> DemoRserve.of(Optional.of(70_000)))
                .hasMessageContaining("between 0 (no Rserve) and 65535");
    }
}
