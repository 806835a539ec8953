package org.carrel.feature.branches;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.session.agent.source.CheckoutStatus;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

/// Tests which gateway looks up a branch, when it does so, and when a commit becomes live.
class BranchDecisionsTest {
    private static final String KEY = "show/0123";
    private static final String COMMIT = "a".repeat(40);
    private static final CheckoutStatus READY = new CheckoutStatus(true, Optional.empty(), Set.of(COMMIT), Map.of());
    private static final CheckoutStatus BUSY = new CheckoutStatus(true, Optional.empty(), Set.of(), Map.of());

    @Test
    void a_commit_waits_for_exactly_the_nodes_that_serve_the_app() {
        assertThat(cluster(READY, READY).isPrepared(KEY, COMMIT)).isTrue();
        assertThat(cluster(READY, failed(false)).isPrepared(KEY, COMMIT)).isTrue();
        assertThat(cluster(READY, BUSY).isPrepared(KEY, COMMIT)).isFalse();
        assertThat(cluster(READY, failed(true)).isPrepared(KEY, COMMIT)).isFalse();
        assertThat(cluster(failed(false)).isPrepared(KEY, COMMIT)).isFalse();
    }

    @Test
    void a_failed_commit_does_not_delay_the_next_lookup() {
        assertThat(cluster(READY, BUSY).isPreparing(KEY, COMMIT)).isTrue();
        assertThat(cluster(BUSY, failed(true)).isPreparing(KEY, COMMIT)).isFalse();
    }

    @Test
    void a_gateway_follows_the_branch_until_it_fails() {
        ClusterReport cluster = cluster(READY, READY, READY);
        assertThat(cluster.follower(KEY, lookedUp("n1", Optional.empty()))).contains(new NodeName("n1"));
        assertThat(cluster.follower(KEY, lookedUp("n2", Optional.empty()))).contains(new NodeName("n2"));
        assertThat(cluster.follower(KEY, lookedUp("n1", Optional.of("failed")))).contains(new NodeName("n2"));
    }

    @Test
    void a_lookup_is_due_after_the_interval_a_failure_or_a_request() {
        Source.Branch manual = new Source.Branch("main", Optional.empty());
        Source.Branch hourly = new Source.Branch("main", Optional.of(Duration.ofHours(1)));
        BranchRecord record = lookedUp("n1", Optional.empty());
        assertThat(record.isLookupDue(hourly, Instant.ofEpochSecond(3599))).isFalse();
        assertThat(record.isLookupDue(hourly, Instant.ofEpochSecond(3600))).isTrue();
        assertThat(record.isLookupDue(manual, Instant.ofEpochSecond(3600))).isFalse();
        assertThat(record.withRequest().isLookupDue(manual, Instant.EPOCH)).isTrue();
        assertThat(lookedUp("n1", Optional.of("failed")).isLookupDue(manual, Instant.ofEpochSecond(60)))
                .isTrue();
    }

    @Test
    void the_later_of_concurrent_lookups_decides_the_newest_commit() {
        Instant start = Instant.parse("2026-01-01T00:00:00Z");
        var early = new BranchRecord.Lookup("n1", start, 0, Optional.empty());
        var late = new BranchRecord.Lookup("n2", start.plusSeconds(60), 0, Optional.empty());
        BranchRecord twice =
                BranchRecord.NONE.withLookup(early, Optional.of("c1"), "n1").withLookup(early, Optional.of("c2"), "n1");
        BranchRecord once = BranchRecord.NONE.withLookup(late, Optional.of("c3"), "n2");
        assertThat(twice.merged(once).candidate()).contains("c3");
    }

    @Test
    void records_converge() {
        MergeLaws.check(BranchRecord.NONE, BranchRecord::merged, (record, writer, random) -> switch (random.nextInt(
                3)) {
            case 0 -> record.withRequest();
            case 1 -> record.withLive("c" + random.nextInt(3), writer);
            default ->
                record.withLookup(
                        new BranchRecord.Lookup(writer, Instant.EPOCH, record.requests(), Optional.empty()),
                        Optional.of("c" + random.nextInt(3)),
                        writer);
        });
    }

    @Test
    void a_commit_is_accepted_only_from_a_gateway() throws Exception {
        ReplicatedStore from = Stores.inMemory(InstantSource.system());
        ReplicatedStore to = Stores.inMemory(InstantSource.system());
        ReplicatedMap<BranchRecord> received = to.map(BranchRecord.TYPE);
        BranchRecord record = from.map(BranchRecord.TYPE).update(KEY, _ -> lookedUp("n1", Optional.empty()));
        Stores.send(from, false, to, true);
        assertThat(received.get(KEY)).isEmpty();
        Stores.send(from, true, to, false);
        assertThat(received.get(KEY)).contains(record);
    }

    private static BranchRecord lookedUp(String node, Optional<String> error) {
        return BranchRecord.NONE.withLookup(
                new BranchRecord.Lookup(node, Instant.EPOCH, 0, error), Optional.of(COMMIT), node);
    }

    private static CheckoutStatus failed(boolean isServing) {
        return new CheckoutStatus(isServing, Optional.empty(), Set.of(), Map.of(COMMIT, "failed"));
    }

    /// The first two nodes are gateways.
    private static ClusterReport cluster(CheckoutStatus... checkouts) {
        Map<NodeName, BranchReports.Report> nodes = new HashMap<>();
        for (CheckoutStatus checkout : checkouts)
            nodes.put(
                    new NodeName("n" + (nodes.size() + 1)),
                    new BranchReports.Report(Set.of(KEY), Map.of(KEY, checkout)));
        return new ClusterReport(nodes, List.of(new NodeName("n1"), new NodeName("n2")));
    }
}
