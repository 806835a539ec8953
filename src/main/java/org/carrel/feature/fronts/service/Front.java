package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.peer.transport.SessionConnector;
import org.carrel.session.access.Admission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens on a service's TCP port and decides which clients may connect. A `ConnectionBalancer` selects a replica for
/// each client, and each connection then runs on its own event loop.
final class Front implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Front.class);
    /// The maximum number of connections per TCP front, including waiting clients.
    private static final int MAX_CONNECTIONS = 20_000;
    /// How long a connection may stay open after the client was refused or has shut down its output.
    static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// The minimum time between two rounds of closing idle connections to make room. It lets queued clients use the
    /// freed capacity before more connections are closed.
    private static final long DISPLACEMENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AppId app;
    final KindId kind;
    private final FrontRules rules;
    private final Function<Channel, SessionConnector> connectors;
    private final Channel listener;
    private final AccessCache accessCache;
    private final Views views;
    private final UserStatuses users;
    private final Set<FrontConnection> all = ConcurrentHashMap.newKeySet();
    private final Map<InetAddress, Integer> connectionsByAddress = new ConcurrentHashMap<>();
    /// The users who may use the app, according to the current settings.
    volatile Audience audience = Audience.EVERYBODY;
    final FrontCounts counts;
    final ConnectionBalancer balancer;
    private long lastDisplacement = System.nanoTime();

    /// @param address the address to listen on
    /// @param connectors returns the session connector for a channel's event loop
    /// @throws IOException if the port is in use
    Front(
            Fronts.FrontSpec spec,
            InetSocketAddress address,
            FrontCounts counts,
            Views views,
            Admission admission,
            UserStatuses users,
            EventLoopGroup group,
            boolean epoll,
            Function<Channel, SessionConnector> connectors)
            throws IOException {
        this.app = spec.app();
        this.kind = spec.kind();
        this.rules = spec.rules();
        this.counts = counts;
        this.connectors = connectors;
        this.views = views;
        this.users = users;
        this.accessCache = new AccessCache(app, admission);
        this.balancer = new ConnectionBalancer(app, rules, views, accessCache, counts);
        listener = FrontPorts.listen(group, epoll, address, this::accept);
        log.info("front listening app={} address={} allow={}", app, address(), rules.allow());
    }

    AppId app() {
        return app;
    }

    FrontRules rules() {
        return rules;
    }

    /// Returns the name of this node.
    String gateway() {
        return views.current().nodes().stream()
                .findFirst()
                .map(node -> node.name().value())
                .orElse("");
    }

    /// Returns all client connections, including those that are waiting for a replica.
    Collection<FrontConnection> connections() {
        return all;
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    // ---- Accepting clients

    private void accept(Channel channel) {
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        if (from == null || !isAllowed(from.getAddress())) {
            reject(channel, from, FrontCloseReason.ADDRESS);
            return;
        }
        serve(channel, Caller.plain(from));
    }

    /// Returns whether an authenticated user may connect to this service. The user's IP address does not matter.
    boolean admits(Principal principal) {
        return AccessPolicy.mayUseFront(principal, audience, users);
    }

    /// Applies the connection limits to an authorized client and starts serving it, regardless of the transport.
    private void serve(Channel channel, Caller caller) {
        InetSocketAddress from = caller.address();
        if (all.size() >= MAX_CONNECTIONS) {
            reject(channel, from, FrontCloseReason.CROWDED);
            return;
        }
        int ofClient = connectionsByAddress.merge(from.getAddress(), 1, Integer::sum);
        // Refusing a client with an Rserve error keeps its connection open for a while. Above twice the limit, close
        // immediately.
        if (ofClient > 2 * rules.perClient()) {
            releaseAddress(from);
            reject(channel, from, FrontCloseReason.PER_CLIENT);
            return;
        }
        boolean tooMany = ofClient > rules.perClient();
        FrontConnection connection = new FrontConnection(this, channel, caller, connectors.apply(channel), tooMany);
        all.add(connection);
        channel.pipeline().addLast(connection);
    }

    /// Starts serving a client whose pipeline already has transport handlers, such as TLS or WebSocket.
    void serveWrapped(Channel channel, Caller caller) {
        InboundFlowControl paced = new InboundFlowControl();
        channel.pipeline().addLast(paced);
        channel.config().setWriteBufferWaterMark(FrontPorts.WATER_MARK);
        serve(channel, caller);
        // The channel is already active, so repeat the event for the new handler.
        ChannelHandlerContext before = channel.pipeline().context(paced);
        if (before != null) before.fireChannelActive();
    }

    private void releaseAddress(InetSocketAddress from) {
        connectionsByAddress.computeIfPresent(from.getAddress(), (_, count) -> count > 1 ? count - 1 : null);
    }

    private void reject(Channel channel, InetSocketAddress from, FrontCloseReason reason) {
        counts.countClose(reason);
        log.warn("connection refused app={} client={} reason=\"{}\"", app, from, reason.message());
        channel.close();
    }

    boolean isAllowed(InetAddress from) {
        return from.isLoopbackAddress() || AccessPolicy.mayUseFrontFrom(from.getAddress(), rules.allow(), audience);
    }

    // ---- Connection events

    void onReplicaConnected() {
        counts.open.incrementAndGet();
        counts.served.increment();
    }

    /// Records that a client's connection to the replica has closed.
    void onReplicaDisconnected(SessionId replica) {
        counts.open.decrementAndGet();
        balancer.onReplicaConnectionClosed(replica);
    }

    void remove(FrontConnection connection) {
        if (all.remove(connection)) releaseAddress(connection.from);
    }

    // ---- Timeouts

    /// Processes timeouts. Must be called frequently.
    void tick(long now) {
        balancer.tick();
        for (FrontConnection connection : all) connection.onLoop(() -> connection.tick(now));
        rules.idleWhenFull().ifPresent(timeout -> closeIdleConnections(timeout, now));
    }

    /// Closes one idle connection for each queued client, starting with the connection that has been idle longest.
    private void closeIdleConnections(Duration timeout, long now) {
        long waiting = counts.waiting();
        if (waiting == 0 || now - lastDisplacement < DISPLACEMENT_INTERVAL_NANOS) return;
        lastDisplacement = now;
        record Idle(FrontConnection connection, long nanos) {}
        all.stream()
                .map(connection -> new Idle(connection, connection.idleNanos()))
                .sorted(Comparator.comparingLong(Idle::nanos).reversed())
                .limit(waiting)
                .map(Idle::connection)
                .forEach(connection -> connection.onLoop(() -> connection.displaceIfIdleFor(timeout.toNanos())));
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        for (FrontConnection connection : all) connection.onLoop(() -> connection.end(FrontCloseReason.CLOSING));
        accessCache.close();
        log.info("front closed app={}", app);
    }
}
