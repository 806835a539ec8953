package org.carrel.cluster.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.NodeId;

/// Lists this node's replicated records in the order of their last change. It also tracks how far each follower (a node
/// that polls for changes) has read.
///
/// The log exists only in memory, and is rebuilt from the records whenever Carrel starts.
final class ChangeLog {
    private final TreeMap<Long, Entry> byPosition = new TreeMap<>();
    private final Map<Entry, Long> positions = new HashMap<>();
    private final Map<String, Long> lastOfType = new HashMap<>();
    private final Map<NodeId, Follower> followers = new HashMap<>();
    private long last;

    record Entry(String type, String key) {}

    /// @param position the position of the last entry that was examined
    record Page(long position, List<Entry> entries) {}

    private record Follower(Set<String> types, long position) {}

    synchronized void changed(String type, String key) {
        remove(type, key);
        Entry entry = new Entry(type, key);
        last++;
        byPosition.put(last, entry);
        positions.put(entry, last);
        lastOfType.put(type, last);
        notifyAll();
    }

    synchronized void remove(String type, String key) {
        Long position = positions.remove(new Entry(type, key));
        if (position != null) byPosition.remove(position);
    }

    synchronized long end() {
        return last;
    }

    /// Returns the entries of these types after the position, waiting up to `timeout` if there are none.
    /// @param known the entries to leave out
    synchronized Page after(long position, Set<String> types, KnownRecords known, int maxEntries, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); left > 0 && lastOf(types) <= position; left = deadline - System.nanoTime())
            TimeUnit.NANOSECONDS.timedWait(this, left);
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<Long, Entry> each : byPosition.tailMap(position, false).entrySet()) {
            Entry entry = each.getValue();
            if (types.contains(entry.type()) && !known.includes(each.getKey(), entry.type(), entry.key()))
                entries.add(entry);
            if (entries.size() == maxEntries) return new Page(each.getKey(), entries);
        }
        return new Page(last, entries);
    }

    private long lastOf(Set<String> types) {
        return types.stream()
                .mapToLong(type -> lastOfType.getOrDefault(type, 0L))
                .max()
                .orElse(0);
    }

    /// Records that another node has merged all changes up to the given log position. A request for later changes
    /// counts as this acknowledgment.
    synchronized void acknowledge(NodeId node, Set<String> types, long position) {
        followers.put(node, new Follower(types, position));
        notifyAll();
    }

    /// Waits until the latest change of a record type has been acknowledged by all nodes that poll for that type.
    ///
    /// If a node misses the timeout, later waits skip that node until it polls again. A failed node therefore
    /// delays only one change.
    synchronized void awaitFollowers(String type, Duration timeout) throws InterruptedException {
        long position = lastOf(Set.of(type));
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos();
                left > 0 && !behind(type, position).isEmpty();
                left = deadline - System.nanoTime()) TimeUnit.NANOSECONDS.timedWait(this, left);
        behind(type, position).forEach(followers::remove);
    }

    private List<NodeId> behind(String type, long position) {
        return followers.entrySet().stream()
                .filter(each -> each.getValue().types().contains(type)
                        && each.getValue().position() < position)
                .map(Map.Entry::getKey)
                .toList();
    }
}
