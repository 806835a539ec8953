package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the start script with a program that prints its arguments and its configuration file.
class VsCodeSettingsTest {
    private static final String CODE_SERVER = """
            echo "$*"
            while [ "$1" != --config ]; do shift; done
            ! grep -q misspelled "$2" && cat "$2"
            """;

    @TempDir
    Path home;

    @Test
    void the_users_options_apply_except_for_the_listener_and_the_credentials() throws Exception {
        String own = """
                ---
                bind-addr: 127.0.0.1:8080
                auth: password
                password: opensesame
                "cert": true
                proxy-domain:
                - old.example
                disable-telemetry: true
                extensions-dir: /srv/extensions
                enable-proposed-api:
                  - course.tools
                """;
        assertThat(start(own, "1"))
                .contains("auth: none", "extensions-dir: /srv/extensions", "enable-proposed-api:\n  - course.tools")
                .containsOnlyOnce("disable-telemetry")
                .doesNotContain("bind-addr", "password", "\"cert\"", "old.example", "--extensions-dir");
    }

    @Test
    void a_file_that_code_server_rejects_is_named_and_skipped() throws Exception {
        assertThat(start("misspelled: true", "1"))
                .contains("auth: none", "ignored the settings file " + home + "/.config/code-server/config.yaml");
    }

    @Test
    void an_upgraded_installation_ignores_the_file() throws Exception {
        assertThat(start("app-name: Statistics", "")).contains("auth: none").doesNotContain("Statistics");
    }

    private String start(String ownFile, String isEnabled) throws Exception {
        Files.writeString(
                Files.createDirectories(home.resolve(".config/code-server")).resolve("config.yaml"), ownFile);
        Path program = Files.writeString(home.resolve("editor"), CODE_SERVER);
        KindDriver driver = new VsCodeDriver();
        Site site = new Site(KindContract.ID, home.toString(), new Endpoint.Unix(home + "/s"), "", KindContract.SECRET);
        Plan plan = driver.plan(KindContract.app(driver, Optional.empty(), List.of("sh", program.toString())), site);
        for (Map.Entry<String, String> file : plan.files().entrySet())
            Files.writeString(home.resolve(file.getKey()), file.getValue());
        ProcessBuilder builder = new ProcessBuilder(plan.argv()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin", EditorSettings.VARIABLE, isEnabled));
        Process script = builder.start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(script.waitFor()).as(output).isZero();
        return output;
    }
}
