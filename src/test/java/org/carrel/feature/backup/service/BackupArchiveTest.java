package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.feature.backup.age.AgeOutputStream;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.model.Completeness;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests backups of an in-memory node, including failures during the backup.
class BackupArchiveTest {
    private static final Instant NOW = Instant.parse("2026-12-23T02:00:00Z");
    private static final NodeName NODE = FakeAgent.NODE;
    private static final KeyPart KEY = new KeyPart(Map.of("ca.key", new byte[] {1, 2, 3}));

    private final Map<String, byte[]> parts = new TreeMap<>(Map.of(
            "files.tar",
            bytes(3),
            "homes/ada.tar",
            bytes(2 * BackupService.MAX_PIECE_BYTES),
            "homes/ben.tar",
            new byte[0]));
    private HomeLocations homeLocations = HomeLocations.EMPTY;
    private final Set<String> broken = new HashSet<>();
    private List<String> unreadable = List.of("/etc/secret cannot be read");
    private final List<String> opened = new ArrayList<>();
    private Runnable whenOpened = () -> {};
    private boolean isDown;
    private Completeness completeness = Completeness.UNKNOWN;

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private byte[] backup(List<String> missing) throws Exception {
        NodeBackup node = new NodeBackup(new NodeBackup.Source() {
            @Override
            public BackupService.Content content() throws IOException {
                if (isDown) throw new IOException("no response");
                return new BackupService.Content("1", "/etc/c.yaml", "/var/c", false, List.copyOf(parts.keySet()));
            }

            @Override
            public BackupPart part(String name) {
                opened.add(name);
                whenOpened.run();
                return to -> {
                    to.write(parts.getOrDefault(name, new byte[0]));
                    if (isDown || broken.contains(name)) throw new IOException("the disk broke");
                    return name.equals("files.tar") ? unreadable : List.of();
                };
            }
        });
        ViewPublisher views = new ViewPublisher();
        views.publish(
                new View(1, Map.of(), Map.of(), FakeAgent.withApps().current().nodes()));
        FakeNode here = new FakeNode() {
            @Override
            public BackupService backup() {
                return node;
            }
        };
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (node) {
            BackupOutcome outcome = new ClusterBackup(
                            views, name -> here, () -> homeLocations, Optional.of(KEY), () -> NOW)
                    .write(archive);
            missing.addAll(outcome.missing());
            completeness = outcome.completeness();
        }
        return archive.toByteArray();
    }

    @Test
    void every_part_round_trips() throws Exception {
        List<String> missing = new ArrayList<>();
        byte[] archive = backup(missing);
        assertThat(missing).containsExactly(NODE + ": /etc/secret cannot be read");
        BackupArchive.Checked checked = BackupArchive.check(new ByteArrayInputStream(archive));
        assertThat(checked.end().missing()).isEqualTo(missing);
        assertThat(checked.manifest().made()).isEqualTo(NOW);
        Map<String, byte[]> found = new TreeMap<>();
        BackupArchive.read(new ByteArrayInputStream(archive), (part, from) -> found.put(part, from.readAllBytes()));
        assertThat(KeyPart.read(new ByteArrayInputStream(found.remove("key.tar")))
                        .files())
                .containsOnlyKeys("ca.key");
        assertThat(found).hasSize(parts.size());
        parts.forEach(
                (name, content) -> assertThat(found.get(NODE + "/" + name)).isEqualTo(content));
    }

    @Test
    void reports_users_whose_homes_are_on_an_unknown_node() throws Exception {
        homeLocations = homeLocations
                .with(new UserId("eve"), new HomeLocations.Entry(new NodeName("n9"), 1))
                .with(new UserId("ada"), new HomeLocations.Entry(NODE, 1));
        List<String> missing = new ArrayList<>();
        backup(missing);
        assertThat(missing)
                .contains(
                        "the home directories of eve were not backed up, because they are on a node that could not be backed up: n9");
        assertThat(missing).noneMatch(it -> it.contains("ada"));
    }

    @Test
    void a_failed_part_is_reported_and_not_listed_as_complete() throws Exception {
        broken.add("homes/ada.tar");
        List<String> missing = new ArrayList<>();
        BackupArchive.Checked checked = BackupArchive.check(new ByteArrayInputStream(backup(missing)));
        assertThat(missing).contains(NODE + "/homes/ada.tar was not backed up: the disk broke");
        assertThat(checked.end().parts())
                .extracting(BackupArchive.CompletePart::name)
                .containsExactly("key.tar", NODE + "/files.tar", NODE + "/homes/ben.tar");
    }

    @Test
    void the_outcome_distinguishes_missing_files_from_missing_parts() throws Exception {
        backup(new ArrayList<>());
        assertThat(completeness).isEqualTo(Completeness.FILES_MISSING);
        unreadable = List.of();
        backup(new ArrayList<>());
        assertThat(completeness).isEqualTo(Completeness.COMPLETE);
        broken.add("homes/ben.tar");
        backup(new ArrayList<>());
        assertThat(completeness).isEqualTo(Completeness.PARTS_MISSING);
    }

    @Test
    void failed_homes_do_not_prevent_backing_up_the_others() throws Exception {
        for (int i = 0; i < 6; i++) {
            parts.put("homes/a" + i + ".tar", bytes(1));
            broken.add("homes/a" + i + ".tar");
        }
        BackupArchive.Checked checked = BackupArchive.check(new ByteArrayInputStream(backup(new ArrayList<>())));
        assertThat(checked.end().parts())
                .extracting(BackupArchive.CompletePart::name)
                .contains(NODE + "/homes/ada.tar", NODE + "/homes/ben.tar");
    }

    @Test
    void skips_a_node_that_stops_responding_and_reports_each_of_its_parts() throws Exception {
        for (int i = 0; i < 6; i++) parts.put("homes/a" + i + ".tar", bytes(1));
        whenOpened = () -> isDown = true;
        List<String> missing = new ArrayList<>();
        backup(missing);
        assertThat(opened).hasSize(3);
        assertThat(missing)
                .hasSameSizeAs(parts.keySet())
                .contains(NODE + "/homes/ben.tar was not backed up: the node stopped responding");
    }

    @Test
    void reports_a_home_that_moves_during_the_backup() throws Exception {
        UserId eve = new UserId("eve");
        homeLocations = homeLocations.with(eve, new HomeLocations.Entry(NODE, 1));
        whenOpened = () -> homeLocations = homeLocations.with(eve, new HomeLocations.Entry(new NodeName("n9"), 2));
        List<String> missing = new ArrayList<>();
        backup(missing);
        assertThat(missing.getFirst()).contains("eve", "moved to another node during the backup");
    }

    @Test
    void a_long_list_of_missing_files_does_not_make_the_archive_unreadable() throws Exception {
        unreadable = Collections.nCopies(40_000, "x".repeat(500));
        assertThat(BackupArchive.check(new ByteArrayInputStream(backup(new ArrayList<>())))
                        .end()
                        .missing())
                .hasSize(ClusterBackup.MAX_MISSING + 1)
                .endsWith("39000 more items were not backed up");
    }

    /// Uses the pipeline in docs/guide/backup.md. `script` supplies the terminal on which age asks for a passphrase.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Needs(Needs.Thing.AGE)
    void the_real_age_and_tar_open_a_backup(boolean usesKey, @TempDir Path directory) throws Exception {
        AgeKey key = AgeKey.generate();
        Path secret = Files.writeString(directory.resolve("secret"), (usesKey ? key.secretText() : "thé vert") + "\n");
        AgeRecipient recipient =
                usesKey ? AgeRecipient.of(key.publicText()) : AgeRecipient.ofPassphrase("thé vert".toCharArray());
        try (OutputStream file = new AgeOutputStream(Files.newOutputStream(directory.resolve("lab.age")), recipient)) {
            file.write(backup(new ArrayList<>()));
        }
        String pipeline =
                "age -d %s lab.age | tar xzO %s/homes/ada.tar > ada.tar".formatted(usesKey ? "-i secret" : "", NODE);

        Process shell = new ProcessBuilder("timeout", "120", "script", "-qec", pipeline, "/dev/null")
                .directory(directory.toFile())
                .redirectInput(secret.toFile())
                .redirectErrorStream(true)
                .start();

        String output = shell.inputReader().readAllAsString();
        assertThat(shell.waitFor()).as(output).isZero();
        assertThat(Files.readAllBytes(directory.resolve("ada.tar"))).isEqualTo(parts.get("homes/ada.tar"));
    }

    @Test
    void a_damaged_archive_is_refused() throws Exception {
        byte[] archive = backup(new ArrayList<>());
        for (int length = 0; length < archive.length; length += archive.length / 50) {
            byte[] cut = Arrays.copyOf(archive, length);
            assertThatThrownBy(() -> BackupArchive.check(new ByteArrayInputStream(cut)))
                    .as("%d of %d bytes", length, archive.length)
                    .isInstanceOf(IOException.class);
        }
        byte[] changed = archive.clone();
        changed[archive.length / 2] ^= 1;
        assertThatThrownBy(() -> BackupArchive.check(new ByteArrayInputStream(changed)))
                .isInstanceOf(IOException.class);
    }

    private void recordHomes(String... users) {
        unreadable = List.of();
        for (String user : users)
            homeLocations = homeLocations.with(new UserId(user), new HomeLocations.Entry(NODE, 1));
    }

    @Test
    void a_node_that_has_lost_its_homes_makes_the_backup_incomplete() throws Exception {
        recordHomes("ada", "eve", "fay");
        List<String> missing = new ArrayList<>();
        backup(missing);
        assertThat(completeness).isEqualTo(Completeness.PARTS_MISSING);
        assertThat(missing).singleElement().asString().contains("of eve, fay", "missing on " + NODE);
    }

    @Test
    void a_single_absent_home_counts_only_if_its_node_knows_that_it_existed() throws Exception {
        recordHomes("ada", "ben", "eve");
        backup(new ArrayList<>());
        assertThat(completeness).isEqualTo(Completeness.COMPLETE);
        broken.add("homes/eve.tar");
        backup(new ArrayList<>());
        assertThat(completeness).isEqualTo(Completeness.PARTS_MISSING);
    }
}
