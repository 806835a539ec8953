package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.config.Configuration.Loaded;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the example settings that are shipped with a release.
class ExampleSettingsTest {
    @Test
    void the_example_has_no_errors_or_warnings() {
        Configuration example = new Configuration(
                Optional.of(Path.of("examples/carrel.yaml")),
                Map.of(),
                Map.of(),
                Features.ALL.schema(),
                DefaultPaths.forCurrentUser(),
                MachineSize.detect(),
                Optional.empty());
        assertThat(example.load())
                .isInstanceOfSatisfying(
                        Loaded.Usable.class,
                        usable -> assertThat(usable.report().findings()).isEmpty());
    }

    /// The package installs the example, so a line that differs from its default would limit every server.
    @Test
    void the_example_equals_the_defaults(@TempDir Path directory) throws Exception {
        Path file = Files.copy(Path.of("examples/carrel.yaml"), directory.resolve("carrel.yaml"));
        Configuration configuration = new Configuration(
                Optional.empty(),
                Map.of(),
                Map.of(),
                Features.ALL.schema(),
                new DefaultPaths(directory, directory.resolve("state"), Path.of("/run/test")),
                MachineSize.detect(),
                Optional.empty());
        Settings installed = ((Loaded.Usable) configuration.load()).settings();
        Files.writeString(file, "log: plain\n");
        assertThat(installed).isEqualTo(((Loaded.Usable) configuration.load()).settings());
    }

    @Test
    void the_compose_file_variables_configure_a_node_without_a_settings_file(@TempDir Path keys) throws Exception {
        Map<String, String> variables = Pattern.compile("^ +(CARREL_\\w+): (.+)$", Pattern.MULTILINE)
                .matcher(Files.readString(Path.of("examples/docker/compose.yaml")))
                .results()
                .collect(Collectors.toMap(
                        line -> line.group(1),
                        line -> line.group(2)
                                .replaceAll("\\$\\{\\w+:-([^}]+)}", "$1")
                                .replace("/keys/cluster", keys.toString())));
        Configuration compose = new Configuration(
                Optional.empty(),
                variables,
                Map.of(),
                Features.ALL.schema(),
                new DefaultPaths(keys, keys, keys),
                MachineSize.detect(),
                Optional.empty());
        assertThat(compose.load()).isInstanceOfSatisfying(Loaded.Usable.class, usable -> {
            assertThat(usable.report().findings()).isEmpty();
            FrontRules front = usable.settings()
                    .catalog()
                    .apps()
                    .getFirst()
                    .service()
                    .flatMap(Service::front)
                    .orElseThrow();
            assertThat(front.port()).isEqualTo(6311);
            assertThat(front.allow()).hasSize(1);
        });
    }
}
