package org.carrel.server;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.carrel.cluster.Peers;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;

/// Provides the peer addresses of the other nodes. The addresses come from the settings and from the announcements of
/// cluster members.
///
/// Many callers request the addresses, so this class caches the DNS results. It refreshes the cache when
/// the set of peers changes. The cache also expires, because a host name may later become resolvable or point to
/// another machine.
final class KnownPeers implements Peers {
    private static final int MAX_PEERS = 1000;
    /// Shorter than the interval of `PeerPoller`, so that each of its periodic checks gets fresh results.
    private static final long CACHE_TTL_NANOS = Duration.ofSeconds(9).toNanos();
    /// How long after startup this node still contacts the peer addresses that it saved in its previous run. A node
    /// needs less than this time to rejoin the cluster.
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(60).toNanos();

    private final List<SocketAddress> webPeers;
    private final List<Candidate> configured;
    private final List<Candidate> remembered;
    private final Views views;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final long startNanos = System.nanoTime();
    private Map<NodeName, OtherNode> lastMembers = Map.of();
    private Resolved cached = new Resolved(Set.of(), System.nanoTime() - CACHE_TTL_NANOS, List.of());

    private record Resolved(Set<Candidate> candidates, long resolvedAtNanos, List<SocketAddress> addresses) {}

    /// @param webPeers the peers that this node reaches through an HTTP proxy
    /// @param configured the peers that the settings list, and those that this node received when it joined the
    ///     cluster
    /// @param remembered the cluster members from this node's previous run; this node contacts them until it has
    ///     rejoined
    /// @param views provides the current cluster members
    KnownPeers(
            List<? extends SocketAddress> webPeers,
            List<Candidate> configured,
            List<Candidate> remembered,
            Views views) {
        this.remembered = List.copyOf(remembered);
        this.webPeers = List.copyOf(webPeers);
        this.configured = List.copyOf(configured);
        this.views = views;
    }

    @Override
    public synchronized List<SocketAddress> peerAddresses() {
        View view = views.current();
        boolean isStale = System.nanoTime() - cached.resolvedAtNanos() >= CACHE_TTL_NANOS;
        if (!isStale && view.others().equals(lastMembers)) return cached.addresses();
        lastMembers = view.others();
        Set<Candidate> candidates = new LinkedHashSet<>(configured);
        Collection<OtherNode> members = lastMembers.values();
        if (members.isEmpty() && System.nanoTime() - startNanos < REMEMBERED_NANOS) candidates.addAll(remembered);
        candidates.addAll(addressesOf(members));
        if (isStale || !candidates.equals(cached.candidates()))
            cached = new Resolved(candidates, System.nanoTime(), resolve(candidates));
        return cached.addresses();
    }

    /// Returns the peers that may be gateways. The members that are known to respond come first.
    List<SocketAddress> gatewayAddresses() {
        Set<Candidate> responding = new LinkedHashSet<>();
        Set<Candidate> agents = new LinkedHashSet<>();
        View view = views.current();
        for (OtherNode member : view.others().values())
            member.hint().ifPresent(hint -> {
                if (!hint.roles().contains("gateway")) agents.add(hint.peerAddress());
                else if (!view.mayBeUnreachable(member.name())) responding.add(hint.peerAddress());
            });
        Set<SocketAddress> others = new LinkedHashSet<>(peerAddresses());
        resolve(agents).forEach(others::remove);
        return Stream.concat(resolve(responding).stream(), others.stream())
                .distinct()
                .toList();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /// Notifies the listeners whenever the members' addresses change, until the result is closed.
    ViewFollower followMembers() {
        AtomicReference<Set<Candidate>> last = new AtomicReference<>(Set.of());
        return new ViewFollower("known-peers", views, view -> {
            Set<Candidate> addresses = addressesOf(view.others().values());
            if (!addresses.equals(last.getAndSet(addresses))) notifyListeners();
        });
    }

    private static Set<Candidate> addressesOf(Collection<OtherNode> members) {
        Set<Candidate> addresses = new LinkedHashSet<>();
        for (OtherNode member : members) member.hint().ifPresent(hint -> addresses.add(hint.peerAddress()));
        return addresses;
    }

    private List<SocketAddress> resolve(Set<Candidate> candidates) {
        Stream<SocketAddress> direct = candidates.stream()
                .map(candidate -> new InetSocketAddress(candidate.host(), candidate.port()))
                .filter(address -> !address.isUnresolved())
                .map(address -> address);
        return Stream.concat(webPeers.stream(), direct)
                .distinct()
                .limit(MAX_PEERS)
                .toList();
    }
}
