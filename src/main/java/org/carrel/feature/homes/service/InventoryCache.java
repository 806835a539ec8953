package org.carrel.feature.homes.service;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.carrel.cluster.store.Cursor;
import org.carrel.feature.homes.service.ReplicaService.Changes;
import org.carrel.feature.homes.service.ReplicaService.Inventory;

/// Keeps the last inventory of each other node, so that the next request needs only the changes. An inventory
/// is never returned without asking its node.
final class InventoryCache {
    /// Nodes of pools come and go. A node that has dropped out of the cache sends its whole inventory again.
    private static final int MAX_NODES = 256;

    private final SequencedMap<SocketAddress, Known> byNode = new LinkedHashMap<>();

    private record Known(Cursor cursor, Inventory inventory) {}

    interface Source {
        Changes changesSince(Cursor after) throws IOException, InterruptedException;
    }

    /// Concurrent calls do not disturb each other, because an inventory is always stored with its own cursor.
    Inventory refresh(SocketAddress node, Source source) throws IOException, InterruptedException {
        Optional<Known> before = get(node);
        Changes changes = source.changesSince(before.map(Known::cursor).orElse(Cursor.START));
        Inventory current = changes.applyTo(before.map(Known::inventory).orElse(Inventory.EMPTY));
        put(node, new Known(changes.next(), current));
        return current;
    }

    private synchronized Optional<Known> get(SocketAddress node) {
        return Optional.ofNullable(byNode.get(node));
    }

    private synchronized void put(SocketAddress node, Known known) {
        byNode.putLast(node, known);
        if (byNode.size() > MAX_NODES) byNode.pollFirstEntry();
    }
}
