package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeIdentityTest {
    private static final String MACHINE = "aaaaaaaaaaaaaaaa";
    private static final String CARD_A = "1111111111111111";
    private static final String CARD_B = "2222222222222222";
    private static final String CARD_C = "3333333333333333";

    @TempDir
    private Path temp;

    private Path directory;

    @BeforeEach
    void place() {
        directory = temp.resolve("node");
    }

    @Test
    void the_identity_is_stable_across_restarts() throws IOException {
        NodeIdentity first = NodeIdentity.open(directory, machine(MACHINE, CARD_A));
        assertThat(NodeIdentity.open(directory, machine(MACHINE, CARD_A))).isEqualTo(first);
        assertThat(NodeIdentity.open(directory).id()).as("on the real machine").isNotNull();
    }

    @Test
    void detects_a_cloned_disk_with_the_same_machine_id_by_its_different_hardware() throws IOException {
        NodeIdentity first = NodeIdentity.open(directory, machine(MACHINE, CARD_A));
        NodeIdentity copy = NodeIdentity.open(directory, machine(MACHINE, CARD_B));
        assertThat(copy.id()).isNotEqualTo(first.id());
        assertThat(copy.copiedFrom()).contains(first.id());
        assertThat(directory.resolve("id.of-" + first.id())).exists();
        NodeIdentity again = NodeIdentity.open(directory, machine(MACHINE, CARD_B));
        assertThat(again).isEqualTo(new NodeIdentity(copy.id(), Optional.empty()));
    }

    @Test
    void detects_a_cloned_disk_by_its_machine_id_if_there_are_no_hardware_ids() throws IOException {
        NodeIdentity first = NodeIdentity.open(directory, machine(MACHINE));
        assertThat(NodeIdentity.open(directory, machine("bbbbbbbbbbbbbbbb")).copiedFrom())
                .contains(first.id());
    }

    @Test
    void the_identity_survives_gradual_network_card_changes_and_a_reinstallation() throws IOException {
        NodeIdentity first = NodeIdentity.open(directory, machine(MACHINE, CARD_A));
        NodeIdentity.open(directory, machine(MACHINE, CARD_A, CARD_B));
        assertThat(NodeIdentity.open(directory, machine("bbbbbbbbbbbbbbbb", CARD_B)))
                .isEqualTo(first);
        assertThat(NodeIdentity.open(directory, machine("bbbbbbbbbbbbbbbb", CARD_A, CARD_C)))
                .as("an old card comes back")
                .isEqualTo(first);
    }

    @Test
    void keeps_the_identity_if_there_is_nothing_to_compare() throws IOException {
        NodeIdentity first = NodeIdentity.open(directory, machine(MACHINE, CARD_A));
        assertThat(NodeIdentity.open(directory, new MachineFingerprint(Optional.empty(), Set.of())))
                .isEqualTo(first);
        assertThat(NodeIdentity.open(directory, machine(MACHINE, CARD_B)).copiedFrom())
                .as("and what was known isn't forgotten by it")
                .contains(first.id());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "node 12\n",
                "node 0123456789abcdef\nhardware x\n",
                "\0\1\2\377",
                "machine-id aaaaaaaaaaaaaaaa\n"
            })
    void a_damaged_file_is_left_unchanged_and_reported_with_the_remedy(String content) throws IOException {
        NodeIdentity.open(directory, machine(MACHINE, CARD_A));
        Path file = directory.resolve("id");
        Files.writeString(file, content);
        assertThatIOException()
                .isThrownBy(() -> NodeIdentity.open(directory, machine(MACHINE, CARD_A)))
                .withMessageContaining(file + " is damaged. Delete the file");
        assertThat(file).hasContent(content);
    }

    @Test
    void the_fingerprint_has_the_machine_id_board_serial_and_physical_network_cards() throws IOException {
        put("etc/machine-id", "0123\n");
        put("proc/device-tree/serial-number", "10000000abcdef\0");
        put("sys/class/net/eth0/address", "dc:a6:32:00:00:01\n");
        Files.createDirectories(temp.resolve("sys/class/net/eth0/device"));
        put("sys/class/net/docker0/address", "02:42:00:00:00:01\n");
        put("sys/class/net/lo/address", "00:00:00:00:00:00\n");
        MachineFingerprint read = MachineFingerprint.read(temp);
        assertThat(read.machineId()).hasValueSatisfying(hash -> assertThat(hash).matches("[0-9a-f]{16}"));
        assertThat(read.hardware()).as("the board and one real card").hasSize(2);
        assertThat(MachineFingerprint.read(temp.resolve("nothing")))
                .isEqualTo(new MachineFingerprint(Optional.empty(), Set.of()));
    }

    private void put(String name, String content) throws IOException {
        Path file = temp.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private static MachineFingerprint machine(String installed, String... hardware) {
        return new MachineFingerprint(Optional.of(installed), Set.of(hardware));
    }
}
