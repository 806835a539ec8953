package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Tests [RSessionProperties] with values in the format that RStudio 2025.09.2 writes.
class RSessionPropertiesTest {
    private static final String START_TIME =
            Instant.parse("2026-12-22T17:50:09Z").toEpochMilli() + 604 + ".000000";

    private static boolean saves(String running, String state, String suspended) {
        return new RSessionProperties(running, "0", START_TIME, state, suspended, "none").isSaving();
    }

    @Test
    void a_session_with_its_own_server_reports_every_property() throws Exception {
        assertThat(Files.readString(Path.of("src/main/resources/session/kind/rstudio/report.sh")))
                .contains("for name in " + String.join(" ", RSessionProperties.FILES) + "; do");
    }

    @Test
    void only_a_running_session_has_an_open_project() {
        assertThat(new RSessionProperties("1", "0", "", "", "", "~/thesis").openProject())
                .contains("~/thesis");
        assertThat(new RSessionProperties("0", "0", "", "", "", "~/thesis").openProject())
                .isEmpty();
    }

    @Test
    void a_session_is_saving_from_the_suspend_request_until_it_is_saved() {
        assertThat(saves("1", "running", "2026-12-22T19:00:00")).isTrue();
        assertThat(saves("1", "running", "2026-12-22T17:50:09")).as("at once").isTrue();
        assertThat(saves("1", "saved", "2026-12-22T19:00:00")).isFalse();
        assertThat(saves("0", "saved", "2026-12-22T19:00:00")).isFalse();
    }

    /// The old suspend time remains until the user's page connects.
    @Test
    void a_resumed_session_is_not_saving() {
        assertThat(saves("1", "running", "2026-12-22T17:40:00")).isFalse();
        assertThat(saves("1", "running", "not-a-date-time")).isFalse();
        assertThat(saves("1", "running", "")).isFalse();
    }
}
