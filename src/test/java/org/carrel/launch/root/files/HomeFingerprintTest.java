package org.carrel.launch.root.files;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.base.child.ChildProgram;
import org.carrel.support.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which changes to a home cause a copy.
class HomeFingerprintTest {
    private Path home;
    private String before;

    @BeforeEach
    void createHome(@TempDir Path root) throws Exception {
        home = Files.createDirectory(root.resolve("home"));
        shell("mkdir .cache work work/.cache && echo one > work/a && echo two > work/b && ln -s a work/link");
        Object created = changeTimeOfNewFile(root);
        Await.until("the next timestamp", () -> !changeTimeOfNewFile(root).equals(created));
        before = fingerprint();
        assertThat(before).isNotEmpty();
    }

    private static Object changeTimeOfNewFile(Path directory) throws IOException {
        return Files.getAttribute(Files.createTempFile(directory, "clock", ""), "unix:ctime");
    }

    private void shell(String script) throws Exception {
        ChildProgram.of(List.of("/bin/sh", "-c", script))
                .directory(home)
                .run(Duration.ofMinutes(1))
                .requireSuccess(script);
    }

    private String fingerprint() throws Exception {
        return HomeFingerprint.of(home, Duration.ZERO, ChildProgram::isolated);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo more >> work/a",
                "touch work/new",
                "touch work/.cache/new",
                "rm work/a",
                "mv work/a work/c",
                "mv work play",
                "mv work/a work/c && mv work/b work/a && mv work/c work/b",
                "chmod 604 work/a",
                "chown $(id -u) work/a",
                "ln -sf b work/link",
                "ln work/a .cache/a",
                "touch -r work/a .cache/time && echo uno > work/a && touch -r .cache/time work/a",
                "echo uno > work/a && touch -d 2001-01-01 work/a"
            })
    void every_kind_of_change_gives_another_fingerprint(String change) throws Exception {
        shell(change);
        assertThat(fingerprint()).isNotEqualTo(before);
    }

    @Test
    void a_write_through_a_memory_mapping_gives_another_fingerprint() throws Exception {
        try (FileChannel file = FileChannel.open(home.resolve("work/a"), READ, WRITE)) {
            file.map(FileChannel.MapMode.READ_WRITE, 0, 1).put(0, (byte) 'x');
            assertThat(fingerprint()).isNotEqualTo(before);
        }
    }

    @Test
    void reading_files_and_writing_to_the_cache_keep_the_fingerprint() throws Exception {
        shell("cat work/a > .cache/page");
        assertThat(fingerprint()).isEqualTo(before);
    }

    @Test
    void a_home_with_a_recent_change_has_no_fingerprint() throws Exception {
        assertThat(HomeFingerprint.of(home, Duration.ofHours(1), ChildProgram::isolated))
                .isEmpty();
    }

    @Test
    void a_home_that_cannot_be_read_has_no_fingerprint() throws Exception {
        assertThat(HomeFingerprint.of(home.resolve("missing"), Duration.ZERO, ChildProgram::isolated))
                .isEmpty();
    }
}
