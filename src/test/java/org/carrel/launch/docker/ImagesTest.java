package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.domain.app.Container;
import org.carrel.launch.LaunchException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What becomes of an engine's answers. Real images from a real registry: `DockerLauncherTest`.
class ImagesTest {
    private final FakeEngine engine = new FakeEngine();

    @AfterEach
    void close() throws IOException {
        engine.close();
    }

    @Test
    void a_login_that_can_not_be_read_is_told_with_the_setting_that_names_it() {
        Path login = Path.of("/nowhere/docker.json");
        Images images = new Images(engine.asked(), Optional.of(login));
        assertThatThrownBy(() -> images.prepare(new Container("tiny:1"), percent -> {}))
                .isInstanceOf(LaunchException.class)
                .hasMessageContainingAll(login.toString(), "set node.docker.login to a file");
    }

    /// Sessions that wait for users with another one would be ended as out of date.
    @Test
    void an_engine_that_is_silent_for_a_moment_has_the_images_that_it_had() {
        Images images = new Images(engine.asked(), Optional.empty());
        engine.answer("200 OK\r\n\r\n{\"Id\": \"sha256:1\"}");
        assertThat(images.idOf("tiny:1")).contains("sha256:1");
        engine.silent();
        assertThat(images.idOf("tiny:1")).contains("sha256:1");
        assertThat(images.idOf("tiny:2")).isEmpty();
        engine.answer(FakeEngine.MISSING);
        assertThat(images.idOf("tiny:1")).isEmpty();
        engine.silent();
        assertThat(images.idOf("tiny:1")).isEmpty();
    }
}
