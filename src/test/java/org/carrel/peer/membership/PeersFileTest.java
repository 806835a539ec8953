package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.carrel.domain.membership.Candidate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeersFileTest {
    @TempDir
    Path directory;

    @Test
    void reads_one_peer_per_line_and_ignores_comments_and_invalid_lines() throws Exception {
        Path file = Files.writeString(directory.resolve("peers"), "# doors\nn2  # the second\n\n10.0.0.3:1\n:::::x\n");
        assertThat(new PeersFile(file).candidates())
                .containsExactly(new Candidate("n2", 7443), new Candidate("10.0.0.3", 1));
    }

    @Test
    void reads_the_first_line_of_a_file_saved_on_windows() throws Exception {
        Path file = Files.writeString(directory.resolve("peers"), "\uFEFFn2\r\nn3\r\n");
        assertThat(new PeersFile(file).candidates()).hasSize(2);
    }

    @Test
    void reloads_a_changed_file_and_keeps_the_peers_of_a_deleted_file() throws Exception {
        Path file = Files.writeString(directory.resolve("peers"), "n2\n");
        PeersFile peers = new PeersFile(file);
        assertThat(peers.candidates()).hasSize(1);
        Files.writeString(file, "n2\nn3\n");
        Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2030-01-01T00:00:00Z")));
        assertThat(peers.candidates()).hasSize(2);
        Files.delete(file);
        assertThat(peers.candidates()).hasSize(2);
    }

    @Test
    void reads_no_more_than_a_thousand_peers() throws Exception {
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < 3_000; i++) many.append('n').append(i).append('\n');
        Path file = Files.writeString(directory.resolve("peers"), many);
        assertThat(new PeersFile(file).candidates()).hasSize(PeersFile.MAX_CANDIDATES);
    }
}
