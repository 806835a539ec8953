package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import org.carrel.base.Loop;
import org.carrel.peer.rpc.NodeMessages.LeaseUse;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.session.access.Lease;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains this gateway's leases, which permit access to sessions on other nodes. Once per second, it reports the
/// user activity to each node, and learns which leases have ended.
///
/// If reports fail for a minute, the affected leases end. If a node has lost its leases in a restart, this class
/// requests them again.
final class LeaseReporter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseReporter.class);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(60);
    /// The maximum number of leases in one report.
    private static final int BATCH_SIZE = 1_000;

    private final PeerCalls calls;
    private final Map<SocketAddress, Set<RemoteLease>> byPeer = new ConcurrentHashMap<>();
    private final Map<SocketAddress, Loop> reporters = new ConcurrentHashMap<>();
    private final Set<SocketAddress> failing = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    LeaseReporter(PeerCalls calls) {
        this.calls = calls;
    }

    /// @param name the lease's ID on the session's node
    /// @param request the request with which the lease was obtained
    Lease hold(SocketAddress peer, String name, NodeMessages.Admit request) {
        RemoteLease lease = new RemoteLease(name, request);
        byPeer.computeIfAbsent(peer, it -> ConcurrentHashMap.newKeySet()).add(lease);
        reporters
                .computeIfAbsent(peer, it -> Loop.onDemand("lease-reports", Duration.ZERO, () -> report(it)))
                .request();
        return lease;
    }

    /// Waits for one interval, in which activity accumulates, and then reports it.
    /// @return whether any lease on that peer remains
    private boolean report(SocketAddress peer) throws InterruptedException {
        Thread.sleep(REPORT_INTERVAL);
        if (closed) return false;
        Set<RemoteLease> leases = byPeer.getOrDefault(peer, Set.of());
        try {
            for (List<RemoteLease> batch : batches(leases)) sendReport(peer, batch);
            failing.remove(peer);
        } catch (IOException | IllegalArgumentException unreached) {
            leases.removeIf(RemoteLease::isForgotten);
            if (failing.add(peer))
                log.warn(
                        "could not report session activity to a node address={} cause=\"{}\"",
                        peer,
                        unreached.getMessage());
        }
        return !leases.isEmpty();
    }

    private static List<List<RemoteLease>> batches(Set<RemoteLease> leases) {
        return List.copyOf(leases).stream()
                .gather(Gatherers.windowFixed(BATCH_SIZE))
                .toList();
    }

    private void sendReport(SocketAddress peer, List<RemoteLease> leases) throws IOException, InterruptedException {
        long now = System.nanoTime();
        List<LeaseUse> uses = new ArrayList<>();
        for (RemoteLease lease : leases) uses.add(lease.use());
        NodeMessages.EndedLeases response;
        try {
            response = NodeCalls.LEASES.send(calls, peer, new NodeMessages.Leases(uses), TIMEOUT);
        } catch (IOException failed) {
            for (int i = 0; i < uses.size(); i++) leases.get(i).restoreUnreported(uses.get(i));
            throw failed;
        }
        Set<String> ended = new HashSet<>(response.over());
        Set<String> unknown = response.unknown() == null ? Set.of() : new HashSet<>(response.unknown());
        Set<RemoteLease> held = byPeer.getOrDefault(peer, Set.of());
        for (int i = 0; i < uses.size(); i++) {
            RemoteLease lease = leases.get(i);
            boolean closed = uses.get(i).closed();
            if (unknown.contains(lease.name) && !closed) renew(peer, lease);
            else if (ended.contains(lease.name)) lease.ended = true;
            lease.lastReportNanos = now;
            if (closed || lease.ended) held.remove(lease);
        }
    }

    private void renew(SocketAddress peer, RemoteLease lease) throws IOException, InterruptedException {
        NodeMessages.Admitted response = NodeCalls.ADMIT.send(calls, peer, lease.request, TIMEOUT);
        if (response.verdict().equals("open")) lease.name = NodeMessageCodec.requireField(response.lease(), "lease");
        else lease.ended = true;
    }

    @Override
    public void close() {
        closed = true;
        reporters.values().forEach(Loop::close);
    }

    /// A lease, with the activity that has not been reported yet.
    static final class RemoteLease implements Lease {
        private final NodeMessages.Admit request;
        private volatile String name;
        private final AtomicBoolean input = new AtomicBoolean();
        private final AtomicInteger connections = new AtomicInteger();
        private volatile boolean closed;
        private volatile boolean ended;
        private volatile long lastReportNanos = System.nanoTime();

        RemoteLease(String name, NodeMessages.Admit request) {
            this.name = name;
            this.request = request;
        }

        LeaseUse use() {
            // Read this first, so that the last report includes input from just before the lease was closed.
            boolean wasClosed = closed;
            return new LeaseUse(name, input.getAndSet(false), connections.get(), wasClosed);
        }

        /// Returns whether the lease is closed and has already expired on the session's node.
        boolean isForgotten() {
            return closed && System.nanoTime() - lastReportNanos > LIFE_NANOS;
        }

        /// Keeps the activity from a failed report for the next one.
        void restoreUnreported(LeaseUse use) {
            if (use.input()) input.set(true);
        }

        @Override
        public void recordInput(long bytes) {
            if (bytes > 0 && !input.get()) input.set(true);
        }

        @Override
        public void connections(int change) {
            connections.addAndGet(change);
        }

        @Override
        public boolean stillAllowed() {
            return !closed && !ended && System.nanoTime() - lastReportNanos < LIFE_NANOS;
        }

        @Override
        public void close() {
            connections.set(0);
            closed = true;
        }
    }
}
