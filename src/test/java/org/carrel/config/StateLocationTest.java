package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateLocationTest {
    @TempDir
    Path directory;

    private final List<Path> unreadable = new ArrayList<>();

    private Path find(Map<String, String> environment) {
        return StateLocation.find(
                environment, new DefaultPaths(directory, directory.resolve("default"), directory), unreadable::add);
    }

    private void write(String settings) throws IOException {
        Files.writeString(directory.resolve("carrel.yaml"), settings);
    }

    @Test
    void a_mistake_in_another_setting_does_not_hide_the_directory() throws IOException {
        write("\uFEFFstate-directory: state\r\nlisen: 80\r\n");
        assertThat(find(Map.of())).isEqualTo(directory.resolve("state"));
    }

    @Test
    void variables_override_the_default_file() throws IOException {
        write("state-directory: state");
        Path other = Files.createDirectory(directory.resolve("other")).resolve("named.yaml");
        Files.writeString(other, "state-directory: named");
        assertThat(find(Map.of("CARREL_CONFIG", other.toString()))).isEqualTo(other.resolveSibling("named"));
        assertThat(find(Map.of("CARREL_STATE_DIRECTORY", " /srv/carrel "))).isEqualTo(Path.of("/srv/carrel"));
    }

    @Test
    void the_default_applies_if_the_file_is_missing_or_unreadable_or_names_no_directory() throws IOException {
        assertThat(find(Map.of())).isEqualTo(directory.resolve("default"));
        for (String settings : new String[] {"{", "listen: 80", "state-directory: [a]"}) {
            write(settings);
            assertThat(find(Map.of())).as(settings).isEqualTo(directory.resolve("default"));
        }
        assertThat(unreadable).as("only the first file has invalid syntax").hasSize(1);
    }
}
