package org.carrel.gateway.context;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.carrel.auth.identity.Identities;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.route.Addresses;
import org.carrel.gateway.files.FileCache;
import org.carrel.gateway.files.LookupPermits;
import org.carrel.gateway.tls.ListenerTls;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.peer.transport.PeerWebSocketEndpoint;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Documents;
import org.carrel.session.access.Pages;
import org.carrel.session.access.PathModeRule;
import org.carrel.session.access.PublishedApis;

/// The dependencies, limits and counters that all event loops of a gateway share.
public final class GatewayContext {
    public final GatewaySettings settings;
    public final GatewayLimits limits;
    public final Supplier<Addresses> addresses;
    public final Identities identities;
    public final Views views;
    public final Admission admission;
    /// The credentials for connecting to other nodes, or empty if there is no cluster.
    final Optional<ClusterTrust> trust;
    public final Pages pages;
    public final GatewayMetrics metrics;
    public final CompressionCache compression =
            new CompressionCache(Runtime.getRuntime().maxMemory());
    public final FileCache files = new FileCache(Runtime.getRuntime().maxMemory());
    public final ScriptGrants scriptGrants = new ScriptGrants();
    public final Semaphore pageSlots;
    public final Semaphore eventSlots;

    /// Files that are not cached have their own limit, so that readers cannot block the portal.
    public final LookupPermits fileLookups;
    /// The permits for HTTP/2 streams beyond the first stream of each connection.
    public final ConnectionPermits streamPermits;
    private final ConnectionPermits connections;
    /// The endpoint through which other nodes connect over the public listener.
    public volatile Optional<PeerWebSocketEndpoint> peerEndpoint = Optional.empty();
    public volatile PathModeRule pathMode = PathModeRule.ALL;
    public volatile Documents documents = Documents.NONE;
    public volatile PublishedApis apis = PublishedApis.NONE;

    public volatile HttpChallenges challenges = HttpChallenges.NONE;
    public volatile BooleanSupplier hasGatewayRole = () -> true;
    public volatile Supplier<List<SocketAddress>> otherGateways = List::of;
    /// Connects WebSocket clients on the gateway's public port to TCP fronts.
    public volatile FrontTunnels tunnels = FrontTunnels.NONE;

    /// The client connections that were transferred to TCP fronts or to another gateway.
    public final ChannelGroup tunnelled = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    private volatile boolean draining;
    private volatile boolean handingOff;

    public GatewayContext(
            GatewaySettings settings,
            Supplier<Addresses> addresses,
            Identities identities,
            Views views,
            Admission admission,
            Optional<ClusterTrust> trust,
            Pages pages,
            GatewayMetrics metrics) {
        this.settings = settings;
        this.limits = settings.limits();
        this.addresses = addresses;
        this.identities = identities;
        this.views = views;
        this.admission = admission;
        this.trust = trust;
        this.pages = pages;
        this.metrics = metrics;
        this.pageSlots = new Semaphore(limits.counts().concurrentPages());
        this.fileLookups = new LookupPermits(limits.counts().concurrentPages());
        this.eventSlots = new Semaphore(limits.counts().eventStreams());
        this.streamPermits = new ConnectionPermits(limits.counts(), this::isTrusted);
        this.connections = new ConnectionPermits(limits.counts(), this::isTrusted);
    }

    /// Acquires a permit for one connection. The caller must release the permit with `leave`.
    public boolean enter(InetAddress from) {
        return connections.tryAcquire(from);
    }

    public void leave(InetAddress from) {
        connections.release(from, 1);
    }

    public boolean isTrusted(InetAddress peer) {
        for (AddressRange block : settings.trustedProxies()) if (block.contains(peer.getAddress())) return true;
        return false;
    }

    /// Enables TLS on the channel if it is configured. Must be called before any other handler is added.
    public void offerTls(Channel channel) {
        settings.tls()
                .ifPresent(context -> ListenerTls.offer(
                        channel, context.get(), limits.timeouts().head()));
    }

    public int connections() {
        return connections.inUse();
    }

    public boolean isDraining() {
        return draining;
    }

    public void drain() {
        draining = true;
    }

    /// Returns whether a hot restart is in progress. During a hot restart, the gateway finishes its current
    /// requests, starts no new ones, and hands its connections to the new Carrel process.
    public boolean isHandingOff() {
        return handingOff;
    }

    public void leave() {
        handingOff = true;
    }
}
