package org.carrel.launch.root.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUseByUidTest {
    private static final Path MEMORY = Path.of("/dev/shm");

    @TempDir
    Path directory;

    @Test
    void a_file_counts_once_however_many_links_it_has() throws Exception {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("data"), content);
        Files.createLink(directory.resolve("hard"), file);
        Files.createSymbolicLink(directory.resolve("symbolic"), file);
        assertThat(DiskUseByUid.filesIn(directory).getOrDefault(FileOwner.self().uid(), 0L))
                .isBetween(1L << 20, 1_200_000L);
    }

    /// The file is not in `/tmp`, because the browsers of other tests keep large deleted files there.
    @Test
    void a_deleted_file_counts_once_and_only_while_it_is_open_for_writing() throws Exception {
        Path file = Files.write(Files.createTempFile(MEMORY, "carrel", ""), new byte[8 << 20]);
        long before = deletedBytes();
        try (var _ = Files.newInputStream(file)) {
            try (var _ = Files.newOutputStream(file, StandardOpenOption.APPEND);
                    var _ = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
                Files.delete(file);
                assertThat(deletedBytes() - before).isBetween(6L << 20, 10L << 20);
            }
            assertThat(deletedBytes() - before).isLessThan(2L << 20);
        }
    }

    private static long deletedBytes() throws Exception {
        return DiskUseByUid.deletedFilesOn((long) Files.getAttribute(MEMORY, "unix:dev"))
                .getOrDefault(FileOwner.self().uid(), 0L);
    }

    @Test
    void a_missing_directory_is_not_reported_as_empty() {
        assertThatThrownBy(() -> DiskUseByUid.filesIn(directory.resolve("missing")))
                .hasMessageContaining("could not measure");
    }
}
