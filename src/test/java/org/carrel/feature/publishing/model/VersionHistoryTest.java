package org.carrel.feature.publishing.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.Digest;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.Deployment.Outcome;
import org.carrel.feature.publishing.model.Deployment.State;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VersionHistoryTest {
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final UserId BEN = new UserId("ben");
    private static final Digest DIGEST = new Digest("a".repeat(64));
    private static final Release RELEASE = new Release(DIGEST, DIGEST, Map.of("r", "4.2"));
    private static final int NODES = 3;
    private static final NodeId FOLLOWER = new NodeId("0000000000000001");
    private static final AppRecord APP =
            AppRecord.empty("c3d95cbd-0000-4000-8000-000000000001", 1, AccountId.derived(BEN, 0), NOW);

    /// Stores that receive each other's changes one batch at a time, in a random order.
    private static final class Cluster {
        final List<ReplicatedStore> stores = new ArrayList<>();
        final List<ReplicatedMap<AppRecord>> apps = new ArrayList<>();
        final Map<Link, Cursor> cursors = new HashMap<>();
        final List<Link> pending = new ArrayList<>();

        record Link(int from, int to) {}

        Cluster() throws IOException {
            for (int node = 0; node < NODES; node++) {
                stores.add(Stores.inMemory(new TestClock()));
                apps.add(stores.get(node).map(PublishedAppStore.TYPE));
            }
        }

        AppRecord app(int node) {
            return apps.get(node).get(APP.guid()).orElse(APP);
        }

        void change(int node, VersionHistory history) throws InterruptedException {
            apps.get(node).merge(Map.of(APP.guid(), APP.with(history)));
            findPending(node);
        }

        void deliverOne(Random random) throws InterruptedException {
            if (pending.isEmpty()) return;
            Link link = pending.remove(random.nextInt(pending.size()));
            Batch<Change> batch = nextBatch(link);
            cursors.put(link, batch.next());
            stores.get(link.to()).receive(batch.changes(), true);
            findPending(link.to());
        }

        private void findPending(int from) throws InterruptedException {
            for (int to = 0; to < NODES; to++) {
                Link link = new Link(from, to);
                if (to != from
                        && !pending.contains(link)
                        && !nextBatch(link).changes().isEmpty()) pending.add(link);
            }
        }

        private Batch<Change> nextBatch(Link link) throws InterruptedException {
            return stores.get(link.from())
                    .changesFor(FOLLOWER, true, cursors.getOrDefault(link, Cursor.START), Duration.ZERO);
        }
    }

    /// With seed 1183, the nodes disagree about the former version unless the store sends the record again.
    @Test
    @Tag("slow")
    void nodes_converge_although_each_prunes_what_it_has_received_so_far() throws Exception {
        for (int seed = 1180; seed < 1200; seed++) {
            Random random = new Random(seed);
            Cluster cluster = new Cluster();
            int deliveryOdds = 1 + random.nextInt(30);
            for (int step = 1; step <= 200; step++) {
                int node = random.nextInt(NODES);
                cluster.change(node, changed(cluster.app(node).history(), step, random));
                if (random.nextInt(deliveryOdds) == 0) cluster.deliverOne(random);
            }
            for (int round = 0; round < 100; round++) cluster.deliverOne(random);

            assertThat(cluster.pending).as("seed %d", seed).isEmpty();
            assertThat(Stream.of(0, 1, 2).map(cluster::app).distinct().count())
                    .as("different copies, seed %d", seed)
                    .isOne();
        }
    }

    /// Uploads a version, deploys any version, or ends any deployment.
    private static VersionHistory changed(VersionHistory history, int id, Random random) {
        int choice = random.nextInt(3);
        if (choice == 0 || history.versions().isEmpty())
            return history.with(new AppVersion(
                    id,
                    history.nextNumber(),
                    BEN,
                    NOW,
                    DIGEST,
                    7,
                    new Requirements("shiny", "", ""),
                    Optional.empty()));
        if (choice == 1 || history.deployments().isEmpty())
            return history.with(new Deployment(
                    "d" + id,
                    history.nextSequence(),
                    anyOf(history.versions(), random).id(),
                    BEN,
                    NOW,
                    random.nextBoolean(),
                    Optional.empty(),
                    Outcome.RUNNING));
        State state = anyOf(List.of(State.SUCCEEDED, State.SUCCEEDED, State.FAILED, State.ABANDONED), random);
        return history.ended(
                anyOf(history.deployments(), random),
                new Outcome(state, Message.EMPTY, Optional.empty()),
                Optional.of(RELEASE).filter(_ -> state == State.SUCCEEDED));
    }

    private static <T> T anyOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }
}
