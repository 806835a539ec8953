package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.junit.jupiter.api.Test;

class VsCodeDriverTest extends KindContract {
    @Override
    KindDriver driver() {
        return new VsCodeDriver(new InstalledPrograms(List.of("/nowhere")));
    }

    @Override
    App app() {
        return app(driver(), Optional.empty(), List.of());
    }

    @Test
    void explains_how_to_install_a_missing_code_server() {
        assertThat(driver().startProblem(app()).orElseThrow()).contains("install code-server");
    }

    @Test
    void accepts_a_program_outside_the_default_directories() {
        assertThat(driver().startProblem(app(driver(), Optional.empty(), List.of("/bin/sh"))))
                .isEmpty();
    }

    @Test
    void a_disconnected_page_keeps_its_kernels_for_the_week_that_a_session_may_sleep() {
        assertThat(driver().environmentForSleep()).containsEntry("CODE_SERVER_RECONNECTION_GRACE_TIME", "604800");
    }
}
