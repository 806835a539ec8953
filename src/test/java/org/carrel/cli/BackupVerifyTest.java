package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.feature.backup.age.AgeOutputStream;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.service.ClusterBackup;
import org.carrel.main.Features;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `carrel backup --verify`, which does not need a running server.
class BackupVerifyTest {
    private static final String RELEASED = "src/test/resources/compatibility/c597d6f5/backup.age";

    @TempDir
    Path home;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final AgeKey key = AgeKey.generate();

    @Test
    void a_complete_backup_of_an_earlier_release_passes() {
        assertThat(run("backup", "--verify", RELEASED)).as(output.toString()).isZero();
        assertThat(output.toString()).contains("complete and undamaged", "files of 1 users");
    }

    @Test
    void an_incomplete_backup_exits_with_5_and_says_what_is_missing() throws Exception {
        Path file = backup(HomeLocations.EMPTY.with(new UserId("eve"), new HomeLocations.Entry(new NodeName("n9"), 1)));
        assertThat(verify(file)).as(output.toString()).isEqualTo(5);
        assertThat(output.toString()).contains("the backup is incomplete", "missing: the home directories of eve");
    }

    @Test
    void a_truncated_or_altered_backup_exits_with_1() throws Exception {
        Path file = backup(HomeLocations.EMPTY);
        assertThat(verify(file)).as(output.toString()).isZero();
        byte[] bytes = Files.readAllBytes(file);
        assertThat(verify(Files.write(file, Arrays.copyOf(bytes, bytes.length - 1))))
                .isEqualTo(1);
        bytes[bytes.length - 30] ^= 1;
        assertThat(verify(Files.write(file, bytes))).isEqualTo(1);
        assertThat(output.toString()).contains("is not a usable backup");
    }

    @Test
    void a_key_of_the_wrong_kind_is_a_usage_error() {
        assertThat(run("backup", "--verify", RELEASED, "--recipient", key.publicText()))
                .isEqualTo(2);
        assertThat(run("backup", home.resolve("new.age").toString(), "--key", "lab.key"))
                .isEqualTo(2);
    }

    private Path backup(HomeLocations homes) throws Exception {
        Path file = home.resolve("lab.age");
        try (OutputStream to = new AgeOutputStream(Files.newOutputStream(file), AgeRecipient.of(key.publicText()))) {
            new ClusterBackup(
                            new ViewPublisher(),
                            _ -> new FakeNode(),
                            () -> homes,
                            Optional.empty(),
                            InstantSource.system())
                    .write(to);
        }
        return file;
    }

    private int verify(Path file) throws IOException {
        Path keyFile = Files.writeString(home.resolve("lab.key"), key.secretText());
        return run("backup", "--verify", file.toString(), "--key", keyFile.toString());
    }

    private int run(String... arguments) {
        PrintStream both = new PrintStream(output, true);
        return CarrelCommand.execute(
                new CommandEnvironment(
                        both,
                        both,
                        Map.of(),
                        home,
                        false,
                        InstantSource.system(),
                        List::of,
                        _ -> Optional.empty(),
                        _ -> Optional.of("a throwaway test passphrase")),
                Features.ALL.commands(),
                arguments);
    }
}
