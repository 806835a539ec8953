package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs(Thing.ROOT)
class FileAccessProbeTest {
    private static final FileAccessProbe OTHER = new FileAccessProbe(69_999, 69_999);

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void secret() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0711);
        Path live = Files.createDirectory(directory.resolve("live"));
        Files.setAttribute(live, "unix:mode", 0755);
        file = Files.writeString(live.resolve("my key"), "secret");
        Files.setAttribute(file, "unix:mode", 0600);
    }

    private String problemWith(Path path) {
        return OTHER.findProblem(path)
                .map(FileAccessProbe.AccessProblem::message)
                .orElse("");
    }

    @Test
    void the_suggested_command_makes_the_file_readable() throws Exception {
        String message = problemWith(file);
        assertThat(message).startsWith("is not readable by Carrel, which runs as user 69999");
        String command = message.substring(message.indexOf(": ") + 2);
        assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor())
                .isZero();
        assertThat(OTHER.findProblem(file)).isEmpty();
    }

    @Test
    void reports_an_inaccessible_directory_even_behind_a_symbolic_link() throws Exception {
        Files.setAttribute(file, "unix:mode", 0644);
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("live/my key"));
        assertThat(OTHER.findProblem(link)).isEmpty();
        Files.setAttribute(file.getParent(), "unix:mode", 0700);
        assertThat(problemWith(link)).endsWith("chmod o+x " + file.getParent());
    }

    @Test
    void a_missing_file_is_not_a_permission_problem() {
        assertThat(OTHER.findProblem(directory.resolve("nothing"))).isEmpty();
    }
}
