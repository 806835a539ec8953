package org.carrel.feature.quotas.term;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.Digests;
import org.carrel.base.file.OutgoingTransfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that an archive is saved only if it is complete.
class ArchiveFileTest {
    private static final String NAME = "ada.tar.gz";

    @TempDir
    Path directory;

    @Test
    void a_verified_archive_is_readable_only_by_its_owner() throws IOException {
        byte[] tar = tar();
        assertThat(save(tar, tar, List.of())).isEqualTo(1);
        assertThat(Files.getPosixFilePermissions(directory.resolve(NAME)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        try (InputStream saved = new GZIPInputStream(Files.newInputStream(directory.resolve(NAME)))) {
            assertThat(saved).hasBinaryContent(tar);
        }
    }

    @Test
    void a_changed_byte_is_detected() throws IOException {
        byte[] damaged = tar();
        damaged[600]++;
        assertThatThrownBy(() -> save(damaged, tar(), List.of())).hasMessageContaining("checksum");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_truncated_file_is_detected_even_if_the_checksum_matches() throws IOException {
        byte[] truncated = Arrays.copyOf(tar(), 1024);
        assertThatThrownBy(() -> save(truncated, truncated, List.of())).isInstanceOf(IOException.class);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void an_archive_that_lacks_a_file_is_refused() {
        assertThatThrownBy(() -> save(tar(), tar(), List.of("thesis"))).hasMessageContaining("thesis");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void an_existing_archive_is_never_replaced() throws IOException {
        Path earlier = Files.writeString(directory.resolve(NAME), "earlier");
        assertThatThrownBy(() -> save(tar(), tar(), List.of())).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(earlier).hasContent("earlier");
    }

    @Test
    void a_lost_home_is_not_archived_as_an_empty_one() {
        assertThatThrownBy(() -> save(new byte[0], new byte[0], List.of())).hasMessageContaining("missing");
    }

    @Test
    void a_user_without_a_known_home_may_have_one_on_an_unreachable_node() {
        TermMember ada = new TermMember("ada", "ada~0", "", "", List.of("stats"), null, null, false);
        assertThat(new TermPreview(List.of(ada), List.of()).mayHaveHome(ada)).isFalse();
        assertThat(new TermPreview(List.of(ada), List.of("n2")).mayHaveHome(ada))
                .isTrue();
    }

    private long save(byte[] received, byte[] sent, List<String> missing) throws IOException {
        String sum = HexFormat.of().formatHex(Digests.sha256().digest(sent));
        return ArchiveFile.save(_ -> new OutgoingTransfer.Chunk(received, true, sum, missing), directory, NAME, true);
    }

    private static byte[] tar() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
            TarArchiveEntry entry = new TarArchiveEntry("notes");
            entry.setSize(4000);
            // The default is the current second, so two archives could differ.
            entry.setModTime(0);
            tar.putArchiveEntry(entry);
            tar.write(new byte[4000]);
            tar.closeArchiveEntry();
        }
        return bytes.toByteArray();
    }
}
