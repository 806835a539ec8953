package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.base.archive.TarArchive;
import org.carrel.support.TarGz;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleArchiveTest {
    private static final long MAX_BYTES = 2L << 30;

    @TempDir
    Path directory;

    @Test
    void extracts_world_readable_files_with_or_without_a_leading_dot_slash() throws Exception {
        Path archive = written(new TarGz()
                .header("./", TarConstants.LF_DIR, 0, "")
                .file("./manifest.json", "{}")
                .file("daten/Umsätze.csv", "1;2"));
        Path into = Files.createDirectory(directory.resolve("into"));

        BundleArchive.unpack(archive, into, MAX_BYTES);

        assertThat(BundleArchive.check(archive, MAX_BYTES).manifest().orElseThrow())
                .asString()
                .isEqualTo("{}");
        assertThat(into.resolve("daten/Umsätze.csv")).hasContent("1;2");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(into.resolve("daten"))))
                .isEqualTo("rwxr-xr-x");
    }

    @Test
    void accepts_the_name_that_python_gives_to_the_top_level_directory() throws Exception {
        Path archive =
                written(new TarGz().header("/", TarConstants.LF_DIR, 0, "").file("manifest.json", "{}"));
        assertThat(BundleArchive.check(archive, MAX_BYTES).manifest()).isPresent();
    }

    @Test
    void rejects_links_and_special_files_and_names_the_entry() throws Exception {
        assertThat(refusal(new TarGz().header("key", TarConstants.LF_SYMLINK, 0, "../key")))
                .startsWith("\"key\" in the archive is a link");
        assertThat(refusal(new TarGz().header("key", TarConstants.LF_LINK, 0, "other")))
                .contains("is a link");
        assertThat(refusal(new TarGz().header("pipe", TarConstants.LF_FIFO, 0, "")))
                .contains("not a regular file");
    }

    @Test
    void writes_nothing_outside_the_target_directory() throws Exception {
        Path into = Files.createDirectory(directory.resolve("into"));
        for (String name : List.of("../out", "a/../../out", directory + "/out")) {
            Path archive = written(new TarGz().file(name, "x"));
            assertThatThrownBy(() -> BundleArchive.unpack(archive, into, MAX_BYTES))
                    .hasMessageContaining("is outside");
        }
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void rejects_an_oversized_entry_based_on_its_header() throws Exception {
        assertThat(refusal(new TarGz().header("big", TarConstants.LF_NORMAL, 20L << 30, "")))
                .contains("larger than 2048 MiB", "publishing.size");
    }

    @Test
    void the_size_limit_applies_to_the_total_of_all_files() throws Exception {
        Path archive = written(new TarGz().file("a", "123").file("b", "456"));
        assertThat(BundleArchive.check(archive, 6).bytes()).isEqualTo(6);
        assertThatThrownBy(() -> BundleArchive.check(archive, 5)).hasMessageContaining("larger than");
    }

    @Test
    void implicit_directories_count_toward_the_file_limit() throws Exception {
        TarGz many = new TarGz();
        for (int i = 0; i <= TarArchive.MAX_ENTRIES / 40; i++) many.file(i + "/a".repeat(39), "");
        assertThat(refusal(many)).contains("more than 100,000 files");
    }

    @Test
    void an_oversized_header_is_not_read_into_memory() throws Exception {
        TarGz archive = new TarGz()
                .header("././@LongLink", TarConstants.LF_GNUTYPE_LONGNAME, 1 << 20, "")
                .zeros(1 << 20)
                .file("a", "");
        assertThat(refusal(archive)).contains("not a complete tar.gz");
    }

    @Test
    void reports_a_truncated_or_invalid_archive() throws Exception {
        byte[] whole = new TarGz().file("a", UUID.randomUUID().toString()).bytes();
        for (byte[] bytes : List.of(Arrays.copyOf(whole, whole.length / 2), new byte[] {'P', 'K', 3, 4}, new byte[0])) {
            Path archive = Files.write(directory.resolve("archive"), bytes);
            assertThatThrownBy(() -> BundleArchive.check(archive, MAX_BYTES))
                    .hasMessageContaining("not a complete tar.gz");
        }
    }

    private Path written(TarGz archive) throws IOException {
        return Files.write(directory.resolve("archive"), archive.bytes());
    }

    private String refusal(TarGz archive) throws IOException {
        try {
            BundleArchive.check(written(archive), MAX_BYTES);
        } catch (PublishRefusal refused) {
            return refused.reason();
        }
        throw new AssertionError("it was taken");
    }
}
