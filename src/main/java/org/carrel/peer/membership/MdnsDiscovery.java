package org.carrel.peer.membership;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceEvent;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.membership.Candidate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Announces this node's peer port over multicast DNS and listens for the announcements of other nodes. A discovered
/// address is only a candidate to probe, because announcements prove no identity and can outlive their sender. Source:
/// RFC 6762, RFC 6763.
final class MdnsDiscovery implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MdnsDiscovery.class);
    private static final String SERVICE_TYPE = "_carrel._tcp.local.";
    private static final String CLUSTER = "cluster";
    /// The maximum number of concurrent lookups. Additional names are skipped until they are announced again.
    private static final int MAX_LOOKUPS = 64;

    /// The maximum number of announcements that are processed per minute.
    private static final int MAX_ANNOUNCEMENTS_PER_MINUTE = 600;

    private final JmDNS dns;
    private final Listener listener = new Listener();
    private final String cluster;
    private final String ownName;
    private final MdnsNames mdnsNames;
    private final PeerCandidates candidates;
    private final AtomicBoolean echo = new AtomicBoolean();
    private final Semaphore lookups = new Semaphore(MAX_LOOKUPS);
    private final AtomicLong receivedInWindow = new AtomicLong();
    private final AtomicLong ignoredCount = new AtomicLong();
    private volatile long windowStartNanos = System.nanoTime();

    /// Starts announcing and listening. This constructor blocks for several seconds.
    /// @param interfaceAddress an address of the network interface to use
    MdnsDiscovery(
            InetAddress interfaceAddress,
            String cluster,
            NodeId self,
            int peerPort,
            MdnsNames mdnsNames,
            PeerCandidates candidates)
            throws IOException {
        this.cluster = cluster;
        this.mdnsNames = mdnsNames;
        this.ownName = mdnsNames.of(self);
        this.candidates = candidates;
        dns = JmDNS.create(interfaceAddress, "carrel-" + self.value());
        dns.addServiceListener(SERVICE_TYPE, listener);
        dns.registerService(ServiceInfo.create(SERVICE_TYPE, ownName, peerPort, 0, 0, Map.of(CLUSTER, cluster)));
    }

    /// Queries the network again. Announcements are sent only once, so they are missed during a network outage.
    void refresh() {
        dns.removeServiceListener(SERVICE_TYPE, listener);
        dns.addServiceListener(SERVICE_TYPE, listener);
    }

    /// Returns whether this node has received its own announcement. If so, multicast works and other nodes have
    /// received the announcement too.
    boolean hasEcho() {
        return echo.get();
    }

    long ignoredCount() {
        return ignoredCount.get();
    }

    private final class Listener implements ServiceListener {
        @Override
        public void serviceAdded(ServiceEvent event) {
            if (event.getName().equals(ownName)) echo.set(true);
            else if (isOurs(event) && isWithinRateLimit() && lookups.tryAcquire()) {
                try {
                    dns.requestServiceInfo(event.getType(), event.getName(), 1);
                } finally {
                    lookups.release();
                }
            }
        }

        @Override
        public void serviceRemoved(ServiceEvent event) {
            // The node may still be running. Only a probe can determine that.
        }

        @Override
        public void serviceResolved(ServiceEvent event) {
            if (event.getName().equals(ownName)) {
                echo.set(true);
                return;
            }
            if (!isOurs(event)) return;
            ServiceInfo info = event.getInfo();
            String announcedCluster = info.getPropertyString(CLUSTER);
            if (!cluster.equals(announcedCluster) || !isWithinRateLimit()) return;
            for (Inet4Address address : info.getInet4Addresses()) {
                addCandidate(address, info.getPort());
                return; // One address per node is enough.
            }
        }
    }

    /// Returns whether the announced mDNS name was created with this cluster's key. Check this before applying the
    /// rate limit, so that foreign announcements cannot use up the limit.
    private boolean isOurs(ServiceEvent event) {
        boolean ours = mdnsNames.isOurs(event.getName());
        if (!ours) ignoredCount.incrementAndGet();
        return ours;
    }

    private void addCandidate(InetAddress address, int port) {
        if (port < 1 || port > 65535 || address.isMulticastAddress() || address.isAnyLocalAddress()) return;
        candidates.addDiscovered(new Candidate(address.getHostAddress(), port));
    }

    /// Counts an announcement and returns whether it is within the rate limit. The number of excess announcements
    /// is logged once a minute.
    private boolean isWithinRateLimit() {
        long now = System.nanoTime();
        if (now - windowStartNanos > 60_000_000_000L) {
            windowStartNanos = now;
            long excess = receivedInWindow.getAndSet(0) - MAX_ANNOUNCEMENTS_PER_MINUTE;
            if (excess > 0)
                log.warn("ignored some mDNS announcements because too many arrived within one minute count={}", excess);
        }
        if (receivedInWindow.incrementAndGet() <= MAX_ANNOUNCEMENTS_PER_MINUTE) return true;
        ignoredCount.incrementAndGet();
        return false;
    }

    /// Closes JmDNS on a background thread, because closing takes several seconds.
    @Override
    public void close() {
        Thread.ofPlatform().daemon().name("multicast-close").start(() -> {
            try {
                dns.close();
            } catch (IOException | RuntimeException failed) {
                log.debug("could not close mDNS discovery cause={}", failed.toString());
            }
        });
    }
}
