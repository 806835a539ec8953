package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.carrel.launch.root.SessionDirectory.FileOwner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUseByUidTest {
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

    @Test
    void a_missing_directory_is_not_reported_as_empty() {
        assertThatThrownBy(() -> DiskUseByUid.filesIn(directory.resolve("missing")))
                .hasMessageContaining("could not measure");
    }
}
