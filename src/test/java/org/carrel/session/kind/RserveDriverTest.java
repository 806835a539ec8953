package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RserveDriverTest extends KindContract {
    private static final Service EACH = new Service(List.of(), false, List.of(), false, 1, Optional.empty());

    @TempDir
    Path temporary;

    @Override
    KindDriver driver() {
        return new RserveDriver();
    }

    @Override
    App app() {
        return app(driver(), Optional.empty(), List.of()).asService(EACH);
    }

    @Test
    void it_listens_on_no_port_and_may_not_be_shut_down_by_a_client() {
        String configuration = plan().files().get("Rserv.conf");
        assertThat(configuration.lines())
                .contains("remote disable", "shutdown disable", "socket /run/carrel/" + ID + "/s")
                .noneMatch(line -> line.contains("port "));
    }

    @Test
    void listeners_enabled_by_the_system_configuration_are_disabled_or_rejected() throws Exception {
        assertThat(plan().files().get("Rserv.conf").lines())
                .contains("websockets.qap disable", "websockets.text disable", "qap.oc disable", "uid 0");
        Path machines = Files.writeString(temporary.resolve("Rserv.conf"), "oob enable\nhttp.port 0\n#tls.port 7\n");
        KindDriver driver = new RserveDriver(InstalledPrograms.ofThisMachine(), machines);
        assertThat(driver.startProblem(app())).isEqualTo(driver().startProblem(app()));
        for (String port : List.of("http.port 8080", "HTTPS.port=0x1bb", " qap.tls.port: 4011")) {
            Files.writeString(machines, "remote enable\n" + port + "\n");
            assertThat(driver.startProblem(app())).as(port).isNotEqualTo(driver().startProblem(app()));
        }
    }

    private KindDriver withSystemFile(String text) throws IOException {
        return new RserveDriver(
                InstalledPrograms.ofThisMachine(), Files.writeString(temporary.resolve("Rserv.conf"), text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth required\npwdfile /etc/Rserv.pwd", "auth no\r\n AUTH=1\r\n", "qap disable"})
    void an_ignored_restriction_is_reported_and_does_not_prevent_a_start(String text) throws Exception {
        KindDriver driver = withSystemFile(text);
        String settings = "`allow`, `users` and `groups`";
        assertThat(driver.ignoredOptions()).singleElement().asString().contains(settings);
        assertThat(driver.alerts(app())).singleElement().asString().contains(settings);
        assertThat(driver.startProblem(app())).isEqualTo(driver().startProblem(app()));
    }

    @Test
    void other_options_raise_no_alert() throws Exception {
        KindDriver driver = withSystemFile("#auth required\nauth disable\nencoding utf8\neval 1\nworkdir /w\n");
        assertThat(driver.ignoredOptions()).singleElement().asString().contains("`workdir`");
        assertThat(driver.alerts(app())).isEmpty();
    }

    @Test
    void every_option_that_carrel_overrides_is_reported() throws Exception {
        for (String line : plan().files().get("Rserv.conf").lines().toList()) {
            String name = line.substring(0, line.indexOf(' '));
            // Rserve runs all sources, and keeps an earlier limit if it reads `maxsendbuf 0`.
            if (name.equals("source") || name.equals("maxsendbuf")) continue;
            assertThat(withSystemFile(name + (line.endsWith(" enable") ? " no" : " 100"))
                            .ignoredOptions())
                    .singleElement()
                    .asString()
                    .contains(name)
                    .doesNotContain("Unknown");
        }
    }

    @Test
    void an_unreadable_system_file_raises_an_alert_but_a_missing_file_does_not() {
        InstalledPrograms programs = InstalledPrograms.ofThisMachine();
        assertThat(new RserveDriver(programs, temporary).alerts(app())).hasSize(1);
        assertThat(new RserveDriver(programs, temporary.resolve("none")).alerts(app()))
                .isEmpty();
    }

    @Test
    void runs_the_apps_startup_script_before_the_first_connection() throws Exception {
        App app = app(driver(), Optional.of(temporary.toString()), List.of()).asService(EACH);
        assertThat(driver().plan(app, site(endpoint())).files().get("Rserv.conf"))
                .doesNotContain(RserveDriver.STARTUP_SCRIPT);
        Path before = Files.writeString(temporary.resolve(RserveDriver.STARTUP_SCRIPT), "answer <- 42");
        assertThat(driver().plan(app, site(endpoint()))
                        .files()
                        .get("Rserv.conf")
                        .lines())
                .contains("source " + before);
    }

    @Test
    void reports_missing_prerequisites() {
        KindDriver nowhere = new RserveDriver(new InstalledPrograms(List.of()), temporary.resolve("none"));
        assertThat(nowhere.startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("apt-get install r-base-core r-cran-rserve"));
        assertThat(driver().startProblem(app(driver(), Optional.empty(), List.of())))
                .hasValueSatisfying(text -> assertThat(text).contains("per-node: 1"));
        assertThat(driver().startProblem(app(driver(), Optional.of("/no/such"), List.of())
                        .asService(EACH)))
                .contains("directory not found: /no/such");
    }
}
