package org.carrel.base.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.support.TarGz;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TarArchiveTest {
    @TempDir
    Path directory;

    @Test
    void accepts_a_global_header_such_as_git_writes() throws IOException {
        assertThat(readWithGlobalHeaders(1)).isEqualTo(1);
    }

    @Test
    void global_headers_cannot_accumulate_in_memory() {
        assertThatThrownBy(() -> readWithGlobalHeaders(9)).hasMessageContaining("header that is too long");
    }

    private long readWithGlobalHeaders(int count) throws IOException {
        TarGz archive = new TarGz();
        for (int i = 0; i < count; i++)
            archive.entry(
                            "global",
                            TarConstants.LF_PAX_GLOBAL_EXTENDED_HEADER,
                            "10010 k" + i + "=" + "x".repeat(10_000) + "\n")
                    .file("file" + i, "a");
        return TarArchive.read(Files.write(directory.resolve("app.tar.gz"), archive.bytes()), 100, (_, _, _) -> {});
    }
}
