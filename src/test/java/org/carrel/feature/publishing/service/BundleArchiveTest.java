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
import org.carrel.support.TarGz;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleArchiveTest {
    private static final long MOST = 2L << 30;

    @TempDir
    Path directory;

    @Test
    void files_come_out_readable_for_all_with_or_without_a_dot_before_their_names() throws Exception {
        Path archive = written(new TarGz()
                .header("./", TarConstants.LF_DIR, 0, "")
                .file("./manifest.json", "{}")
                .file("daten/Umsätze.csv", "1;2"));
        Path into = Files.createDirectory(directory.resolve("into"));

        BundleArchive.unpack(archive, into, MOST);

        assertThat(BundleArchive.check(archive, MOST).manifest().orElseThrow())
                .asString()
                .isEqualTo("{}");
        assertThat(into.resolve("daten/Umsätze.csv")).hasContent("1;2");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(into.resolve("daten"))))
                .isEqualTo("rwxr-xr-x");
    }

    @Test
    void links_and_devices_are_refused_by_name() throws Exception {
        assertThat(refusal(new TarGz().header("key", TarConstants.LF_SYMLINK, 0, "../key")))
                .startsWith("\"key\" in the archive is a link");
        assertThat(refusal(new TarGz().header("key", TarConstants.LF_LINK, 0, "other")))
                .contains("is a link");
        assertThat(refusal(new TarGz().header("pipe", TarConstants.LF_FIFO, 0, "")))
                .contains("not a regular file");
    }

    @Test
    void nothing_is_written_outside() throws Exception {
        Path into = Files.createDirectory(directory.resolve("into"));
        for (String name : List.of("../out", "a/../../out", directory + "/out")) {
            Path archive = written(new TarGz().file(name, "x"));
            assertThatThrownBy(() -> BundleArchive.unpack(archive, into, MOST)).hasMessageContaining("is outside");
        }
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void twenty_gigabytes_are_refused_by_their_header() throws Exception {
        assertThat(refusal(new TarGz().header("big", TarConstants.LF_NORMAL, 20L << 30, "")))
                .contains("larger than 2048 MiB", "publishing.size");
    }

    @Test
    void small_files_count_together() throws Exception {
        Path archive = written(new TarGz().file("a", "123").file("b", "456"));
        assertThat(BundleArchive.check(archive, 6).bytes()).isEqualTo(6);
        assertThatThrownBy(() -> BundleArchive.check(archive, 5)).hasMessageContaining("larger than");
    }

    @Test
    void directories_that_only_paths_name_count_as_files() throws Exception {
        TarGz many = new TarGz();
        for (int i = 0; i <= BundleArchive.ENTRIES_MOST / 40; i++) many.file(i + "/a".repeat(39), "");
        assertThat(refusal(many)).contains("more than 100,000 files");
    }

    @Test
    void a_header_is_not_read_into_memory_however_long_it_says_it_is() throws Exception {
        TarGz archive = new TarGz()
                .header("././@LongLink", TarConstants.LF_GNUTYPE_LONGNAME, 1 << 20, "")
                .zeros(1 << 20)
                .file("a", "");
        assertThat(refusal(archive)).contains("not a complete tar.gz");
    }

    @Test
    void what_is_cut_off_or_no_archive_is_called_so() throws Exception {
        byte[] whole = new TarGz().file("a", UUID.randomUUID().toString()).bytes();
        for (byte[] bytes : List.of(Arrays.copyOf(whole, whole.length / 2), new byte[] {'P', 'K', 3, 4}, new byte[0])) {
            Path archive = Files.write(directory.resolve("archive"), bytes);
            assertThatThrownBy(() -> BundleArchive.check(archive, MOST)).hasMessageContaining("not a complete tar.gz");
        }
    }

    private Path written(TarGz archive) throws IOException {
        return Files.write(directory.resolve("archive"), archive.bytes());
    }

    private String refusal(TarGz archive) throws IOException {
        try {
            BundleArchive.check(written(archive), MOST);
        } catch (PublishRefusal refused) {
            return refused.sentence();
        }
        throw new AssertionError("it was taken");
    }
}
