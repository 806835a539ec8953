package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembershipFileTest {
    private static final Candidate N2 = new Candidate("10.0.0.2", 7443);
    private static final Candidate N3 = new Candidate("n3", 1);

    @TempDir
    Path directory;

    @Test
    void stored_members_survive_a_restart() throws Exception {
        MembershipFile before = MembershipFile.open(directory);
        assertThat(before.nextRun()).isEqualTo(1);
        before.put(Optional.of("a-1"), List.of(N3, N2), Set.of(new NodeName("n2")));

        MembershipFile after = MembershipFile.open(directory);
        assertThat(after.island()).contains("a-1");
        assertThat(after.peers()).containsExactly(N2, N3);
        assertThat(after.members()).containsExactly(new NodeName("n2"));
        assertThat(after.nextRun()).isEqualTo(2);
        assertThat(MembershipFile.open(directory).nextRun()).isEqualTo(3);
    }

    @Test
    void members_stored_by_an_older_version_are_named_after_their_addresses() throws Exception {
        write("run 7\nisland a\ndoor 10.0.0.2:7443\ndoor [fe80::]:1\n");
        assertThat(MembershipFile.open(directory).members())
                .extracting(NodeName::value)
                .containsExactlyInAnyOrder("node-at-10-0-0-2", "node-at-fe80-1");
    }

    @Test
    void nothing_is_written_when_nothing_changed() throws Exception {
        MembershipFile memory = MembershipFile.open(directory);
        memory.put(Optional.of("a"), List.of(N2), Set.of());
        Files.delete(directory.resolve("members"));
        memory.put(Optional.of("a"), List.of(N2), Set.of());
        assertThat(directory.resolve("members")).doesNotExist();
    }

    @Test
    void limits_the_number_of_stored_peers() throws Exception {
        List<Candidate> many = new ArrayList<>();
        for (int i = 0; i < 1000; i++) many.add(new Candidate("n" + i, 7443));
        MembershipFile.open(directory).put(Optional.empty(), many, Set.of());
        assertThat(MembershipFile.open(directory).peers()).hasSize(MembershipFile.MAX_PEERS);
    }

    @Test
    void ignores_invalid_lines() throws Exception {
        write("run 12345678901234567890\nisland ../../etc\ndoor n2:99999\ndoor\n\u0000\nrun 7\nisland a\ndoor n3:1\n");
        MembershipFile memory = MembershipFile.open(directory);
        assertThat(memory.island()).contains("a");
        assertThat(memory.peers()).containsExactly(N3);
        assertThat(memory.nextRun()).isEqualTo(8);
    }

    @Test
    void tolerates_a_file_of_random_bytes() throws Exception {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = new byte[random.nextInt(4000)];
            random.nextBytes(bytes);
            Files.write(directory.resolve("members"), bytes);
            assertThat(MembershipFile.open(directory).nextRun())
                    .as("seed %d", seed)
                    .isPositive();
        }
    }

    @Test
    void a_file_that_is_too_large_is_not_read() throws Exception {
        write("island a\n" + "door n3:1\n".repeat(20_000));
        assertThat(MembershipFile.open(directory).island()).isEmpty();
    }

    private void write(String text) throws Exception {
        Files.write(directory.resolve("members"), text.getBytes(StandardCharsets.UTF_8));
    }
}
