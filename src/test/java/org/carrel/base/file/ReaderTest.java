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
class ReaderTest {
    private static final Reader OTHER = new Reader(69_999, 69_999);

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

    private String said(Path path) {
        return OTHER.obstacle(path).map(Reader.Obstacle::sentence).orElse("");
    }

    @Test
    void the_command_that_is_named_opens_the_file() throws Exception {
        String said = said(file);
        assertThat(said).startsWith("is not readable by Carrel, which runs as user 69999");
        String command = said.substring(said.indexOf(": ") + 2);
        assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor())
                .isZero();
        assertThat(OTHER.obstacle(file)).isEmpty();
    }

    @Test
    void a_closed_directory_is_named_also_behind_a_link() throws Exception {
        Files.setAttribute(file, "unix:mode", 0644);
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("live/my key"));
        assertThat(OTHER.obstacle(link)).isEmpty();
        Files.setAttribute(file.getParent(), "unix:mode", 0700);
        assertThat(said(link)).endsWith("chmod o+x " + file.getParent());
    }

    @Test
    void what_is_not_there_is_no_matter_of_rights() {
        assertThat(OTHER.obstacle(directory.resolve("nothing"))).isEmpty();
    }
}
