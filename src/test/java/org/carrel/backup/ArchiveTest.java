package org.carrel.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.UserId;
import org.carrel.port.BackupDesk;
import org.carrel.port.View;
import org.carrel.port.ViewBoard;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

/// Backups of a node in memory, and of one that breaks off.
class ArchiveTest {
    private static final Instant NOW = Instant.parse("2026-12-23T02:00:00Z");
    private static final NodeName NODE = FakeAgent.NODE;
    private static final KeyPart KEY = new KeyPart(Map.of("ca.key", new byte[] {1, 2, 3}));

    private final Map<String, byte[]> parts = new TreeMap<>(
            Map.of("files.tar", bytes(3), "homes/ada.tar", bytes(2 * BackupDesk.PIECE), "homes/ben.tar", new byte[0]));
    private HomeLocations book = HomeLocations.EMPTY;
    private Optional<String> breaksAt = Optional.empty();

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private byte[] backup(List<String> missing) throws Exception {
        NodeBackup node = new NodeBackup(new NodeBackup.Source() {
            @Override
            public BackupDesk.Content content() {
                return new BackupDesk.Content("1", "/etc/c.yaml", "/var/c", false, List.copyOf(parts.keySet()));
            }

            @Override
            public Part part(String name) {
                return to -> {
                    to.write(parts.get(name));
                    if (breaksAt.equals(Optional.of(name))) throw new IOException("the disk broke");
                    return name.equals("files.tar") ? List.of("/etc/secret cannot be read") : List.of();
                };
            }
        });
        ViewBoard views = new ViewBoard();
        views.publish(
                new View(1, Map.of(), Map.of(), FakeAgent.withApps().current().nodes()));
        FakeNode here = new FakeNode() {
            @Override
            public BackupDesk backup() {
                return node;
            }
        };
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (node) {
            missing.addAll(
                    new ClusterBackup(views, name -> here, () -> book, Optional.of(KEY), () -> NOW).write(archive));
        }
        return archive.toByteArray();
    }

    @Test
    void every_part_comes_back_as_it_was() throws Exception {
        List<String> missing = new ArrayList<>();
        byte[] archive = backup(missing);
        assertThat(missing).containsExactly(NODE + ": /etc/secret cannot be read");
        Archive.Checked checked = Archive.check(new ByteArrayInputStream(archive));
        assertThat(checked.end().missing()).isEqualTo(missing);
        assertThat(checked.manifest().made()).isEqualTo(NOW);
        Map<String, byte[]> found = new TreeMap<>();
        Archive.read(new ByteArrayInputStream(archive), (part, from) -> found.put(part, from.readAllBytes()));
        assertThat(KeyPart.read(new ByteArrayInputStream(found.remove("key.tar")))
                        .files())
                .containsOnlyKeys("ca.key");
        assertThat(found).hasSize(parts.size());
        parts.forEach(
                (name, content) -> assertThat(found.get(NODE + "/" + name)).isEqualTo(content));
    }

    @Test
    void whose_files_are_on_a_machine_that_nobody_has_heard_of_is_said() throws Exception {
        book = book.with(new UserId("eve"), new HomeLocations.Entry(new NodeName("n9"), 1))
                .with(new UserId("ada"), new HomeLocations.Entry(NODE, 1));
        List<String> missing = new ArrayList<>();
        backup(missing);
        assertThat(missing)
                .contains(
                        "the home directories of eve were not backed up, because they are on a node that could not be backed up: n9");
        assertThat(missing).noneMatch(it -> it.contains("ada"));
    }

    @Test
    void a_part_that_breaks_off_is_named_and_not_taken_for_whole() throws Exception {
        breaksAt = Optional.of("homes/ada.tar");
        List<String> missing = new ArrayList<>();
        Archive.Checked checked = Archive.check(new ByteArrayInputStream(backup(missing)));
        assertThat(missing).contains(NODE + "/homes/ada.tar was not backed up: the disk broke");
        assertThat(checked.end().parts())
                .extracting(Archive.Whole::name)
                .containsExactly("key.tar", NODE + "/files.tar", NODE + "/homes/ben.tar");
    }

    @Test
    void a_damaged_archive_is_refused() throws Exception {
        byte[] archive = backup(new ArrayList<>());
        for (int length = 0; length < archive.length; length += archive.length / 50) {
            byte[] cut = Arrays.copyOf(archive, length);
            assertThatThrownBy(() -> Archive.check(new ByteArrayInputStream(cut)))
                    .as("%d of %d bytes", length, archive.length)
                    .isInstanceOf(IOException.class);
        }
        byte[] changed = archive.clone();
        changed[archive.length / 2] ^= 1;
        assertThatThrownBy(() -> Archive.check(new ByteArrayInputStream(changed)))
                .isInstanceOf(IOException.class);
    }
}
