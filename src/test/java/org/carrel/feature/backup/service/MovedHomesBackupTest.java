package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.BackupArchive.CompletePart;
import org.carrel.feature.backup.service.BackupArchive.Trailer;
import org.carrel.feature.homes.HomesFeature;
import org.carrel.feature.homes.api.StoredHomes;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the backup of two in-memory nodes, while a home moves from n2 to n1.
class MovedHomesBackupTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final String HOME = PartNames.home(ADA);
    private static final HomeLocations BEFORE = HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(N2, 1));
    private static final HomeLocations AFTER = HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(N1, 2));

    private volatile HomeLocations locations = BEFORE;
    private boolean isNewNodeBroken;

    /// n1 also lists a directory of the user, which is not the home when the backup starts.
    @ParameterizedTest
    @ValueSource(strings = {PartNames.FILES, PartNames.LEDGER})
    void a_home_that_moves_before_or_after_its_turn_is_listed_once_with_its_new_location(String movesAt)
            throws Exception {
        Trailer end = backup(movesAt);
        assertThat(end.missing()).isEmpty();
        assertThat(homes(end)).containsExactly("n1/" + HOME);
        assertThat(end.movedHomes()).isEqualTo(AFTER);
    }

    @Test
    void the_old_copy_stays_and_the_backup_is_incomplete_if_the_new_node_fails() throws Exception {
        isNewNodeBroken = true;
        Trailer end = backup(PartNames.LEDGER);
        assertThat(end.missing()).anyMatch(it -> it.contains("of ada may be missing"));
        assertThat(homes(end)).containsExactly("n2/" + HOME);
        assertThat(end.movedHomes()).isEqualTo(HomeLocations.EMPTY);
    }

    @Test
    void a_restored_store_gets_the_new_location_unless_it_has_a_later_one(@TempDir Path directory) throws Exception {
        HomeLocations moved = backup(PartNames.LEDGER).movedHomes();
        Settings settings = new SettingsFixture(directory).settings();
        StoredHomes stored = new HomesFeature();
        stored.mergeLocations(settings, BEFORE);
        stored.mergeLocations(settings, moved);
        assertThat(stored.storedLocations(settings).of(ADA)).contains(N1);

        stored.mergeLocations(settings, HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(N2, 3)));
        stored.mergeLocations(settings, moved);
        assertThat(stored.storedLocations(settings).of(ADA)).contains(N2);
    }

    private static List<String> homes(Trailer end) {
        return end.parts().stream()
                .map(CompletePart::name)
                .filter(name -> name.endsWith(HOME))
                .toList();
    }

    /// @param movesAt the home moves when n2 opens this part
    private Trailer backup(String movesAt) throws Exception {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        ViewPublisher views = new ViewPublisher();
        views.publish(new View(1, Map.of(), Map.of(), List.of(), Map.of(N1, listed(N1, 1), N2, listed(N2, 2))));
        try (NodeBackup n1 = service(N1, "");
                NodeBackup n2 = service(N2, movesAt)) {
            new ClusterBackup(
                            views,
                            name -> node(name.equals(N1) ? n1 : n2),
                            () -> locations,
                            Optional.empty(),
                            () -> Instant.EPOCH)
                    .write(archive);
        }
        return BackupArchive.check(new ByteArrayInputStream(archive.toByteArray()))
                .end();
    }

    private static OtherNode listed(NodeName name, int number) {
        NodeId id = new NodeId("000000000000000" + number);
        return new OtherNode(id, name, "", OtherNode.State.UP, Optional.empty(), Optional.empty());
    }

    private static FakeNode node(BackupService service) {
        return new FakeNode() {
            @Override
            public BackupService backup() {
                return service;
            }
        };
    }

    private NodeBackup service(NodeName node, String movesAt) {
        return new NodeBackup(new NodeBackup.Source() {
            @Override
            public BackupService.Content content() {
                return new BackupService.Content(
                        "1", "/etc/c.yaml", "/var/c", false, List.of(PartNames.FILES, HOME, PartNames.LEDGER));
            }

            @Override
            public BackupPart part(String name) throws IOException {
                if (name.equals(movesAt)) locations = AFTER;
                boolean isReadable =
                        locations.of(ADA).equals(Optional.of(node)) && !(isNewNodeBroken && node.equals(N1));
                if (name.equals(HOME) && !isReadable) throw new IOException("the home is not here");
                return to -> {
                    to.write(1);
                    return List.of();
                };
            }
        });
    }
}
