package org.carrel.peer.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.config.ClusterSettings;
import org.carrel.domain.membership.Candidate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects peer candidates from the settings, the peers file and multicast DNS.
final class PeerDiscovery implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerDiscovery.class);
    private static final long FILE_POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MULTICAST_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MULTICAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ClusterSettings settings;
    private final Membership.Self self;
    private final MdnsNames mdnsNames;
    private final PeerCandidates candidates;
    private final Optional<PeersFile> file;
    private volatile String host;
    private volatile Optional<MdnsDiscovery> multicast = Optional.empty();
    private volatile boolean opening;
    private volatile boolean closed;
    private Optional<InetAddress> currentAddress = Optional.empty();
    private long fileAt;
    private long refreshAt = System.nanoTime();
    private long multicastAt;

    PeerDiscovery(ClusterSettings settings, Membership.Self self, MdnsNames mdnsNames, PeerCandidates candidates) {
        this.settings = settings;
        this.self = self;
        this.mdnsNames = mdnsNames;
        this.candidates = candidates;
        this.host = settings.address().map(InetAddress::getHostAddress).orElse("127.0.0.1");
        file = settings.peersFile().map(PeersFile::new);
        fileAt = System.nanoTime() - FILE_POLL_NANOS;
    }

    /// Sets the address at which other nodes reach this node, and restarts mDNS if the address has changed.
    void setAddress(InetAddress address) {
        host = address.getHostAddress();
        poll();
        if (currentAddress.filter(address::equals).isPresent()) return;
        currentAddress = Optional.of(address);
        multicast.ifPresent(MdnsDiscovery::close);
        multicast = Optional.empty();
        if (wantsMulticast(address)) announce(address);
    }

    /// Rereads the peers file and repeats the mDNS query. Each step runs only when its own interval has passed, so
    /// frequent calls are cheap.
    void poll() {
        long now = System.nanoTime();
        if (now - fileAt >= FILE_POLL_NANOS) {
            fileAt = now;
            List<Candidate> configured = new ArrayList<>(settings.peers());
            file.ifPresent(it -> configured.addAll(it.candidates()));
            candidates.setConfigured(configured);
        }
        if (now - refreshAt >= MULTICAST_REFRESH_NANOS) {
            refreshAt = now;
            multicast.ifPresent(MdnsDiscovery::refresh);
        }
        if (currentAddress.isPresent()
                && multicast.isEmpty()
                && !opening
                && wantsMulticast(currentAddress.get())
                && now - multicastAt >= MULTICAST_RETRY_NANOS) announce(currentAddress.get());
    }

    private boolean wantsMulticast(InetAddress address) {
        return switch (settings.mdns()) {
            case ON -> true;
            case OFF -> false;
            case AUTO -> !address.isLoopbackAddress();
        };
    }

    private void announce(InetAddress address) {
        opening = true;
        multicastAt = System.nanoTime();
        Thread.ofPlatform().daemon().name("multicast-open").start(() -> {
            try {
                MdnsDiscovery open =
                        new MdnsDiscovery(address, settings.name(), self.id(), self.peerPort(), mdnsNames, candidates);
                multicast = Optional.of(open);
                if (closed) open.close();
            } catch (IOException | RuntimeException failed) {
                log.warn(
                        "could not start mDNS discovery address={} cause=\"{}\"",
                        address.getHostAddress(),
                        failed.toString());
            } finally {
                opening = false;
            }
        });
    }

    /// Returns whether this node is announcing itself over mDNS but has not yet received its own announcement.
    boolean isEchoAwaited() {
        return opening || multicast.isPresent() && !multicast.get().hasEcho();
    }

    String host() {
        return host;
    }

    long ignoredCount() {
        return multicast.map(MdnsDiscovery::ignoredCount).orElse(0L);
    }

    @Override
    public void close() {
        closed = true;
        multicast.ifPresent(MdnsDiscovery::close);
    }
}
