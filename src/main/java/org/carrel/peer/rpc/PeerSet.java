package org.carrel.peer.rpc;

import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.cluster.Peers;

/// A thread-safe set of peer addresses that reports its changes.
final class PeerSet implements Peers {
    private final Set<SocketAddress> addresses = ConcurrentHashMap.newKeySet();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    void add(SocketAddress peer) {
        if (addresses.add(peer)) listeners.forEach(Runnable::run);
    }

    void remove(SocketAddress peer) {
        if (addresses.remove(peer)) listeners.forEach(Runnable::run);
    }

    boolean contains(SocketAddress peer) {
        return addresses.contains(peer);
    }

    @Override
    public List<SocketAddress> peerAddresses() {
        return List.copyOf(addresses);
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public boolean mayBlock() {
        return false;
    }
}
