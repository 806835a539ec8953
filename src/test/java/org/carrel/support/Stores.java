package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.Disk;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeId;

/// Creates replicated stores in one process. The stores are partitioned, and exchange records only when a test requests
/// it.
public final class Stores {
    private static final NodeId FOLLOWER = new NodeId("0000000000000001");
    private static final AtomicInteger RUNS = new AtomicInteger();

    private Stores() {}

    public static ReplicatedStore inMemory(InstantSource clock) {
        return on(new MemoryDisk(), clock);
    }

    /// Returns a map in a new in-memory store.
    public static <V> ReplicatedMap<V> map(RecordType<V> type) {
        try {
            return inMemory(InstantSource.system()).map(type);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// Opens a store on the disk. Each call simulates a new start of the node.
    public static ReplicatedStore on(Disk disk, InstantSource clock) {
        return new ReplicatedStore(disk, clock, "run-%08d".formatted(RUNS.incrementAndGet()), Duration.ZERO);
    }

    /// Replicates between gateways until all stores have the same records.
    public static void exchange(ReplicatedStore... stores) {
        for (ReplicatedStore from : stores)
            for (ReplicatedStore to : stores) if (from != to) send(from, true, to, true);
    }

    /// Replicates between gateways like [Stores#exchange], but sends each change only once, as real nodes do. Use it in
    /// a fixture that replicates after every step.
    public static final class Followers {
        /// For each sender and receiver, how far the receiver has read.
        private final Map<List<ReplicatedStore>, Cursor> cursors = new ConcurrentHashMap<>();

        public void exchange(ReplicatedStore... stores) {
            for (ReplicatedStore from : stores)
                for (ReplicatedStore to : stores) {
                    if (from == to) continue;
                    List<ReplicatedStore> pair = List.of(from, to);
                    cursors.put(pair, sendAfter(cursors.getOrDefault(pair, Cursor.START), from, true, to, true));
                }
        }
    }

    public static void send(ReplicatedStore from, boolean fromGateway, ReplicatedStore to, boolean toGateway) {
        sendAfter(Cursor.START, from, fromGateway, to, toGateway);
    }

    /// Sends the changes after the cursor, and returns the cursor for the next call.
    private static Cursor sendAfter(
            Cursor start, ReplicatedStore from, boolean fromGateway, ReplicatedStore to, boolean toGateway) {
        try {
            Cursor sent = start;
            while (true) {
                Batch<Change> batch = from.changesFor(FOLLOWER, toGateway, sent, Duration.ZERO);
                if (batch.next().equals(sent)) return sent;
                to.receive(batch.changes(), fromGateway);
                sent = batch.next();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
