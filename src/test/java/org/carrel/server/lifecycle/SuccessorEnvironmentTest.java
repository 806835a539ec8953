package org.carrel.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SuccessorEnvironmentTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "CARREL_SESSIONS_DOMAIN",
            "*.lab.example",
            "CARREL_SESSION",
            "abc",
            "CARREL_TOKEN_FILE",
            "token",
            "CARREL_JAVA_HOME",
            "java",
            "PATH",
            "/bin");

    @Test
    void the_settings_of_sessions_are_reported_but_the_variables_of_a_session_are_not() {
        assertThat(SuccessorEnvironment.settingsIn(VARIABLES))
                .containsOnlyKeys("CARREL_SESSIONS_DOMAIN", "CARREL_JAVA_HOME");
    }

    @Test
    void the_command_supplies_only_the_settings_that_an_older_process_cannot_report() {
        assertThat(after("0.13.0")).containsOnlyKeys("CARREL_TITLE", "CARREL_JAVA_HOME", "PATH");
        assertThat(after("0.10.0"))
                .containsOnlyKeys("CARREL_TITLE", "CARREL_JAVA_HOME", "PATH", "CARREL_SESSIONS_DOMAIN");
    }

    @Test
    void a_command_without_a_proxy_keeps_the_proxy_of_the_running_process() {
        Map<String, String> reported =
                SuccessorEnvironment.settingsIn(Map.of("https_proxy", "old", "http_proxy", "ada:secret@old"));
        Map<String, String> sudo = new HashMap<>();
        SuccessorEnvironment.apply(sudo, reported, "0.18.0");
        assertThat(sudo).isEqualTo(Map.of("https_proxy", "old"));
        Map<String, String> reload = new HashMap<>(Map.of("HTTPS_PROXY", "new"));
        SuccessorEnvironment.apply(reload, reported, "0.18.0");
        assertThat(reload).isEqualTo(Map.of("HTTPS_PROXY", "new"));
    }

    private static Map<String, String> after(String runningVersion) {
        Map<String, String> environment = new HashMap<>(VARIABLES);
        SuccessorEnvironment.apply(environment, Map.of("CARREL_TITLE", "Lab"), runningVersion);
        return environment;
    }
}
