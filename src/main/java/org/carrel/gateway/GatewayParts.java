package org.carrel.gateway;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.route.Addresses;
import org.carrel.cluster.transport.Tunnels;
import org.carrel.cluster.transport.WebDoor;
import org.carrel.gateway.tls.ListenerTls;
import org.carrel.session.access.Admission;
import org.carrel.auth.identity.Identities;
import org.carrel.session.access.Pages;
import org.carrel.session.access.PathModeRule;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.Trust;

/// What all event loops of a gateway share: the other rooms behind their faces, and the counts that bound it.
final class GatewayParts {
    final GatewaySettings settings;
    final Limits limits;
    final Supplier<Addresses> addresses;
    final Identities identities;
    final Views views;
    final Admission admission;
    /// by which sessions on other nodes are reached; empty where there is no cluster
    final Optional<Trust> trust;
    final Pages pages;
    final GatewayMetrics metrics;
    final Semaphore pageSlots;
    final Semaphore eventSlots;
    /// for the streams of HTTP/2 beside the first of their connection
    final Places streamPlaces;
    private final Places connections;
    /// where other nodes enter by the public listener
    volatile Optional<WebDoor> webDoor = Optional.empty();
    volatile PathModeRule pathMode = PathModeRule.ALL;
    /// where clients enter fronts by it
    volatile Tunnels tunnels = Tunnels.NOWHERE;

    /// connections that were given to fronts
    final ChannelGroup tunnelled = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    private volatile boolean draining;
    private volatile boolean leaving;

    GatewayParts(
            GatewaySettings settings,
            Supplier<Addresses> addresses,
            Identities identities,
            Views views,
            Admission admission,
            Optional<Trust> trust,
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
        this.pageSlots = new Semaphore(limits.counts().pagesAtOnce());
        this.eventSlots = new Semaphore(limits.counts().eventStreams());
        this.streamPlaces = new Places(limits.counts(), this::isTrusted);
        this.connections = new Places(limits.counts(), this::isTrusted);
    }

    /// Takes a place for one more connection, to be given back by `leave`.
    boolean enter(InetAddress from) {
        return connections.enter(from);
    }

    void leave(InetAddress from) {
        connections.leave(from, 1);
    }

    boolean isTrusted(InetAddress peer) {
        for (AddressRange block : settings.trustedProxies()) if (block.contains(peer.getAddress())) return true;
        return false;
    }

    /// To be called before anything else listens to it.
    void offerTls(Channel channel) {
        settings.tls()
                .ifPresent(context -> ListenerTls.offer(
                        channel, context.get(), limits.silences().head()));
    }

    int connections() {
        return connections.taken();
    }

    boolean isDraining() {
        return draining;
    }

    void drain() {
        draining = true;
    }

    /// Another gateway takes over: requests go on to their ends, none is begun, and connections are given away.
    boolean isLeaving() {
        return leaving;
    }

    void leave() {
        leaving = true;
    }
}
