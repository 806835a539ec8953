package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class ProgramVersionTest {
    @Test
    void the_program_has_the_version_of_its_build_file() throws IOException {
        assertThat(Files.readAllLines(Path.of("pom.xml")))
                .contains("  <version>" + ProgramVersion.current().number() + "</version>");
        assertThat(ProgramVersion.current().toString()).matches("\\d+\\.\\d+\\.\\d+( \\([0-9a-f]{8}\\))?");
    }

    @Test
    void the_commit_is_abbreviated() {
        assertThat(built("1a2b3c4d5e6f708192a3b4c5d6e7f80912345678")).hasToString("0.2.0 (1a2b3c4d)");
    }

    @Test
    void a_build_without_git_has_only_a_number() {
        assertThat(built("")).isEqualTo(new ProgramVersion("0.2.0", null)).hasToString("0.2.0");
    }

    @Test
    void a_version_is_parsed_with_or_without_a_commit() {
        assertThat(ProgramVersion.parse("0.2.0 (1a2b3c4d)")).isEqualTo(new ProgramVersion("0.2.0", "1a2b3c4d"));
        assertThat(ProgramVersion.parse("0.1.0-SNAPSHOT")).isEqualTo(new ProgramVersion("0.1.0-SNAPSHOT", null));
        assertThat(ProgramVersion.parse("")).isEqualTo(new ProgramVersion("", null));
    }

    private static ProgramVersion built(String commit) {
        Properties build = new Properties();
        build.setProperty("version", "0.2.0");
        build.setProperty("commit", commit);
        return ProgramVersion.of(build);
    }
}
