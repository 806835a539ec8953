package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.app.Container;
import org.carrel.launch.LaunchException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests how [DockerImages] handles the engine's responses. `DockerLauncherTest` covers real images from a real
/// registry.
class DockerImagesTest {
    private final FakeEngine engine = new FakeEngine();

    @AfterEach
    void close() throws IOException {
        engine.close();
    }

    @Test
    void the_error_for_an_unreadable_login_file_names_its_setting() {
        Path login = Path.of("/nowhere/docker.json");
        DockerImages images = new DockerImages(engine.api(), Optional.of(login));
        assertThatThrownBy(() -> images.prepare(new Container("tiny:1"), percent -> {}))
                .isInstanceOf(LaunchException.class)
                .hasMessageContainingAll(login.toString(), "set node.docker.login to a file");
    }

    /// Otherwise, warm sessions would appear to have an outdated image and would be stopped.
    @Test
    void keeps_the_known_image_ids_while_the_engine_is_unreachable() {
        DockerImages images = new DockerImages(engine.api(), Optional.empty());
        engine.respondWith("200 OK\r\n\r\n{\"Id\": \"sha256:1\"}");
        assertThat(images.idOf("tiny:1")).contains("sha256:1");
        engine.refuseConnections();
        assertThat(images.idOf("tiny:1")).contains("sha256:1");
        assertThat(images.idOf("tiny:2")).isEmpty();
        engine.respondWith(FakeEngine.MISSING);
        assertThat(images.idOf("tiny:1")).isEmpty();
        engine.refuseConnections();
        assertThat(images.idOf("tiny:1")).isEmpty();
    }

    @Test
    @Timeout(30)
    void an_engine_that_hangs_costs_only_its_deadline() throws IOException {
        try (ServerSocketChannel hanging =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            DockerApi api = new DockerApi(() -> SocketChannel.open(hanging.getLocalAddress()), Duration.ofMillis(100));
            assertThatThrownBy(() -> new DockerImages(api, Optional.empty()).prepare(new Container("tiny:1"), _ -> {}))
                    .isInstanceOf(LaunchException.class)
                    .hasMessageContaining("the container engine did not respond within");
        }
    }
}
