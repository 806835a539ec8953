package org.carrel.feature.revisions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.api.RevisionStatus;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.domain.machine.NodeName;
import org.carrel.support.Stores;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests signatures, conflicts and rollbacks.
class RevisionRecordsTest {
    @TempDir
    Path directory;

    private ClusterKey key;

    @BeforeEach
    void createKey() throws IOException {
        key = newKey("key");
    }

    @Test
    void histories_converge_in_any_order_and_stay_bounded() {
        List<SignedManifest> all = IntStream.range(0, 24)
                .mapToObj(i -> new SignedManifest(
                        Json.text(manifest(i / 3, "", "n" + i % 2, Optional.empty(), List.of())), "signature" + i))
                .collect(Collectors.toList());
        RevisionHistory expected = new RevisionHistory(all);
        for (int seed = 0; seed < 10; seed++) {
            Collections.shuffle(all, new Random(seed));
            assertThat(all.stream().map(RevisionRecordsTest::history).reduce(RevisionHistory::merged))
                    .contains(expected);
        }
        assertThat(expected.revisions()).hasSize(RevisionHistory.MAX_REVISIONS);
        assertThat(expected.current().orElseThrow().number()).isEqualTo(7);
    }

    @Test
    void a_manifest_that_the_cluster_key_did_not_sign_is_refused() throws IOException {
        ReplicatedMap<RevisionHistory> map = Stores.map(RevisionHistory.type(key));
        SignedManifest genuine = first();
        SignedManifest foreign = SignedManifest.sign(after(genuine, "n2").manifest(), newKey("other"));
        SignedManifest altered = new SignedManifest(foreign.json(), genuine.signature());

        for (SignedManifest received : List.of(genuine, foreign, altered))
            map.merge(Map.of(key.fingerprint(), history(genuine, received)));

        assertThat(map.get(key.fingerprint())).contains(history(genuine));
    }

    @Test
    void a_conflict_is_reported_until_a_later_revision_dismisses_it() throws IOException {
        SignedManifest first = first();
        RevisionHistory both = history(first, after(first, "n1"), after(first, "n2"));
        SignedManifest loser = both.revisions().get(1);
        SignedManifest unaware = after(both.current().orElseThrow(), "n1");
        SignedManifest aware =
                SignedManifest.sign(manifest(3, both.currentId(), "n1", Optional.empty(), List.of(loser.id())), key);

        assertThat(both.merged(history(unaware)).conflicts()).containsExactly(loser);
        assertThat(both.merged(history(aware)).conflicts()).isEmpty();
    }

    @Test
    void a_waiting_command_learns_that_it_lost() throws IOException {
        SignedManifest first = first();
        RevisionHistory both = history(first, after(first, "n1"), after(first, "n2"));
        SignedManifest loser = both.lost().getFirst();
        var histories = List.of(history(first, loser), both).iterator();
        var nodes = List.of(new RevisionStatus("n3", RevisionStatus.PENDING, 1, null, List.of()));

        assertThatThrownBy(() -> Rollout.await(
                        loser, () -> new RevisionOverview(histories.next(), nodes, null), Duration.ofMinutes(1)))
                .hasMessageContaining("Your revision 2 lost a conflict with revision 2 from n");
    }

    @Test
    void a_second_rollback_goes_further_back() throws IOException {
        SignedManifest first = first();
        SignedManifest second = after(first, "n1");
        SignedManifest third = after(second, "n1");
        SignedManifest rollback = SignedManifest.sign(manifest(4, third.id(), "n1", Optional.of(2), List.of()), key);

        assertThat(history(first, second, third).rollbackTarget(Optional.empty()))
                .contains(second);
        assertThat(history(first, second, third, rollback).rollbackTarget(Optional.empty()))
                .contains(first);
        assertThat(history(first).rollbackTarget(Optional.empty())).isEmpty();
    }

    @Test
    void a_revision_whose_parent_is_no_longer_current_is_not_added() throws IOException {
        try (ReplicatedStore store = ReplicatedStore.open(directory.resolve("store"), InstantSource.system())) {
            RevisionRecords records = new RevisionRecords(
                    store, key, NodeIdentity.open(directory.resolve("node")).id(), new NodeName("n1"));
            SignedManifest first = first();

            assertThat(List.of(records.add(first), records.add(after(first, "n1")), records.add(after(first, "n2"))))
                    .containsExactly(true, true, false);
        }
    }

    private ClusterKey newKey(String name) throws IOException {
        ClusterKey.create(directory.resolve(name), new ClusterName("lab"), Instant.now());
        return ClusterKey.open(directory.resolve(name));
    }

    private SignedManifest first() throws IOException {
        return SignedManifest.sign(manifest(1, "", "n1", Optional.empty(), List.of()), key);
    }

    private SignedManifest after(SignedManifest parent, String author) throws IOException {
        return SignedManifest.sign(
                manifest(parent.number() + 1, parent.id(), author, Optional.empty(), List.of()), key);
    }

    private static RevisionManifest manifest(
            int number, String parent, String author, Optional<Integer> restores, List<String> dismissed) {
        return new RevisionManifest(
                number, parent, author, author, Instant.EPOCH, Optional.empty(), restores, dismissed);
    }

    private static RevisionHistory history(SignedManifest... revisions) {
        return new RevisionHistory(List.of(revisions));
    }
}
