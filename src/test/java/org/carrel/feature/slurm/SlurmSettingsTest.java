package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Purpose;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.server.EngineProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the settings, the check and the translations.
class SlurmSettingsTest {
    private static final String APP =
            "node: {engine: slurm}\napps: {a: {kind: shiny, path: /srv/a, engine: slurm, %s}}\n";

    @TempDir
    Path directory;

    @Test
    void an_app_requests_whole_cores_and_memory_for_carrel_inside() {
        App app = file("cpu: 1.5, memory: 1G, gpus: 2, slurm: {partition: p, account: a, qos: q, hours: 1.5, "
                        + "gpu-type: a100, modules: [gcc, R/4.4]}")
                .settings()
                .catalog()
                .apps()
                .getFirst();
        assertThat(SlurmOptions.allocation(app, Purpose.INTERACTIVE))
                .isEqualTo(new Allocation("p", "a", "q", 90, 2, 1124, "a100", 2));
        assertThat(SlurmOptions.modules(app)).containsExactly("gcc", "R/4.4");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        slurm: {hours: 0}                       | hours must be a number
        slurm: {partition: "a --uid=0"}         | partition must be a single name
        slurm: {modules: ["a; id"]}             | modules must be a single name
        slurm: {options: x}                     | unknown key
        warm: {min-free: 1}                     | warm cannot be used with Slurm
        seats: 2                                | seats cannot be used with Slurm
        visitors: true                          | visitors cannot be used with Slurm
        image: /a.sif, container: {pull: never} | pull has no effect
        """)
    void reports_an_invalid_app(String settings, String message) {
        assertThat(file(settings).findings()).anyMatch(line -> line.contains(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "carrel: bin/carrel",
                "temp-directory: /a/path/that/is/too/long/for/sockets",
                "min-poll-interval: 1m"
            })
    void reports_an_invalid_setting(String setting) {
        assertThat(new SettingsFixture(directory)
                        .file("slurm: {" + setting + "}")
                        .findings())
                .anyMatch(line -> line.contains("slurm." + setting.split(":")[0] + " must"));
    }

    @Test
    void the_check_covers_options_hidden_jobs_and_outages() throws Exception {
        Settings settings = file("choices: {c: {options: {one: {}, two: {slurm: {partition: gone}}}}}")
                .settings();
        FakeSlurm slurm = new FakeSlurm();
        Callable<EngineProvider.Report> check = () -> SlurmCheck.run(
                settings.of(SlurmSettings.SECTION),
                TestSlurmJob.ACCOUNTS,
                settings.catalog().apps(),
                query -> slurm.run(query).textOrThrow());
        slurm.hidesJobs = true;
        assertThat(check.call().errors()).singleElement().asString().contains("no partition gone");
        assertThat(check.call().warnings()).anyMatch(line -> line.contains("PrivateData"));
        slurm.controller = FakeSlurm.Controller.DOWN;
        assertThat(check.call().errors()).singleElement().asString().contains("Unable to contact");
    }

    private SettingsFixture file(String settings) {
        return new SettingsFixture(directory).file(APP.formatted(settings));
    }
}
