package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.model.Completeness;
import org.carrel.feature.backup.service.BackupArchive.CompletePart;
import org.carrel.feature.backup.service.BackupArchive.Trailer;
import org.carrel.feature.backup.service.BackupService.Content;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

/// Tests backups with more parts than Carrel 0.17.0 could list.
class LargeBackupTest {
    private static final byte[] DATA = {7};
    private static final String SUM = HexFormat.of().formatHex(Digests.sha256().digest(DATA));

    /// A node whose parts have one byte each.
    private record TinyParts(Content content) implements BackupService {
        @Override
        public String open(String part) {
            return part;
        }

        @Override
        public Piece piece(String handle, long number) {
            return new Piece(DATA, true, SUM, List.of());
        }
    }

    private static BackupOutcome backUp(String version, int homes, OutputStream to) throws Exception {
        Set<Owner> present = new LinkedHashSet<>();
        for (int i = 0; i < homes; i++) present.add(new UserId("u" + i));
        Content content = RemoteBackup.validate(
                new Content(version, "/etc/c.yaml", "/var/c", true, NodeBackupSource.partsFor(present)));
        FakeNode node = new FakeNode() {
            @Override
            public BackupService backup() {
                return new TinyParts(content);
            }
        };
        ViewPublisher views = new ViewPublisher();
        views.publish(
                new View(1, Map.of(), Map.of(), FakeAgent.withApps().current().nodes()));
        return new ClusterBackup(views, _ -> node, () -> HomeLocations.EMPTY, Optional.empty(), () -> Instant.EPOCH)
                .write(to);
    }

    @Test
    void a_backup_of_more_than_25000_homes_contains_every_home() throws Exception {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        assertThat(backUp("0.18.0", 25_100, archive).completeness()).isEqualTo(Completeness.COMPLETE);

        List<CompletePart> parts = BackupArchive.check(new ByteArrayInputStream(archive.toByteArray()))
                .end()
                .parts();
        assertThat(parts.size()).isEqualTo(25_102);
        assertThat(parts.getLast().name()).isEqualTo(FakeAgent.NODE + "/homes/u25099.tar");
    }

    @Test
    void a_list_that_an_older_node_may_have_shortened_makes_the_backup_incomplete() throws Exception {
        BackupOutcome outcome =
                backUp("0.17.0", ClusterBackup.MAX_PARTS_OF_OLDER_NODE - 2, OutputStream.nullOutputStream());
        assertThat(outcome.completeness()).isEqualTo(Completeness.PARTS_MISSING);
        assertThat(outcome.missing()).singleElement().asString().contains("upgrade the node");
    }

    @Test
    void a_restore_accepts_the_checksums_of_all_homes_even_with_the_longest_names() {
        String name = "n".repeat(63) + "/" + PartNames.home(new UserId("u".repeat(64)));
        CompletePart part = new CompletePart(name, 1L << 40, SUM);
        long thousand = Json.bytes(new Trailer(Collections.nCopies(1_000, part), List.of(), List.of())).length;
        assertThat(thousand * HomeLocations.MAX_ENTRIES / 1_000).isLessThan(BackupArchive.MAX_JSON_BYTES);
    }
}
