package org.carrel.peer.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.RevokedNodeList;
import org.carrel.cluster.trust.RevokedNodeList.RevocationDecision;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.legacy.LegacyRevokedNodes.DecisionJson;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyRevokedNodesTest {
    private static final NodeId BAD = new NodeId("00000000000000ba");

    @TempDir
    Path state;

    private final TestClock clock = new TestClock();
    private final ReplicatedStore store = Stores.inMemory(clock);
    private final List<ClusterTrust> opened = new ArrayList<>();
    /// This list is used only to sign the entries that an earlier version would send.
    private RevokedNodeList old;
    private RevokedNodeList list;
    private LegacyRevokedNodes legacy;

    @BeforeEach
    void open() throws IOException {
        ClusterKey.create(state.resolve("key"), new ClusterName("lab"), clock.instant());
        old = listOf("old");
        old.attachTo(Stores.inMemory(clock));
        list = listOf("node");
        legacy = new LegacyRevokedNodes(store, list.attachTo(store), list);
    }

    private RevokedNodeList listOf(String name) throws IOException {
        opened.add(ClusterTrust.open(state.resolve("key"), state.resolve(name), Role.ALL, clock));
        return opened.getLast().revokedNodes();
    }

    @AfterEach
    void close() {
        opened.forEach(ClusterTrust::close);
    }

    private void receive(RevocationDecision entry) throws IOException {
        legacy.poll().orElseThrow().receive(new LegacyRevokedNodes.Response("", "", List.of(DecisionJson.of(entry))));
    }

    private RevocationDecision sent() throws InterruptedException {
        return legacy.handle(new LegacyCall.Caller(BAD, false, BAD), new LegacyRevokedNodes.Request("", 0))
                .words()
                .getFirst()
                .toDecision();
    }

    @Test
    void a_stored_revocation_applies_but_importing_it_again_does_not_undo_a_readmission() throws Exception {
        RevocationDecision out = old.setRevoked(BAD, "n3", true);
        Files.writeString(state.resolve("node/shut-out"), BAD + " " + out.at() + " out " + out.signature() + " n3\n");
        legacy.importFiles(state);
        assertThat(sent()).isEqualTo(out);

        list.setRevoked(BAD, "n3", false);
        legacy.importFiles(state);
        assertThat(list.isRevoked(BAD)).isFalse();
        assertThat(sent().at()).isGreaterThan(out.at());
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_restore_an_older_entry() throws IOException {
        RevocationDecision firstOut = old.setRevoked(BAD, "n3", true);
        RevocationDecision in = old.setRevoked(BAD, "n3", false);
        RevocationDecision secondOut = old.setRevoked(BAD, "n3", true);
        receive(secondOut);
        upgradeNodeWith(in);
        assertThat(list.isRevoked(BAD)).isTrue();

        list.setRevoked(BAD, "n3", false);
        upgradeNodeWith(firstOut);
        upgradeNodeWith(secondOut);
        assertThat(list.isRevoked(BAD)).isFalse();
    }

    /// Simulates a node that imports the entry into an empty store and then synchronizes with this node.
    private void upgradeNodeWith(RevocationDecision entry) throws IOException {
        ReplicatedStore empty = Stores.inMemory(clock);
        RevokedNodeList late = listOf("late" + opened.size());
        new LegacyRevokedNodes(empty, late.attachTo(empty), late)
                .poll()
                .orElseThrow()
                .receive(new LegacyRevokedNodes.Response("", "", List.of(DecisionJson.of(entry))));
        assertThat(late.isRevoked(BAD)).isEqualTo(entry.out());
        Stores.exchange(store, empty);
        assertThat(late.isRevoked(BAD)).isEqualTo(list.isRevoked(BAD));
    }

    @Test
    void a_damaged_file_prevents_startup() throws IOException {
        Files.writeString(state.resolve("node/shut-out"), BAD + " 17");
        assertThatIOException().isThrownBy(() -> legacy.importFiles(state)).withMessageContaining("damaged; delete it");
    }

    @Test
    void an_old_node_can_lift_its_own_revocation() throws IOException {
        RevocationDecision out = old.setRevoked(BAD, "n3", true);
        receive(out);
        assertThat(list.isRevoked(BAD)).isTrue();
        receive(old.setRevoked(BAD, "n3", false));
        receive(out);
        assertThat(list.isRevoked(BAD)).isFalse();
    }

    @Test
    void an_old_node_cannot_lift_a_revocation_of_this_version_and_is_corrected_once() throws Exception {
        list.setRevoked(BAD, "n3", true);
        clock.advance(Duration.ofHours(1));
        RevocationDecision in = old.setRevoked(BAD, "n3", false);
        receive(in);
        RevocationDecision correction = sent();
        assertThat(correction.out()).isTrue();
        assertThat(correction.at()).isGreaterThan(in.at());

        receive(in);
        receive(correction);
        assertThat(sent()).isEqualTo(correction);
    }

    @Test
    void the_echo_of_a_revocation_does_not_undo_its_re_admission() throws IOException {
        RevocationDecision out = list.setRevoked(BAD, "n3", true);
        list.setRevoked(BAD, "n3", false);
        receive(out);
        assertThat(list.isRevoked(BAD)).isFalse();
    }
}
