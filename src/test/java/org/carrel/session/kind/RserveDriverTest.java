package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
