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
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.cluster.transport.Reach;
import org.carrel.session.access.Admission;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One port: who may come in. A `ConnectionBalancer` chooses their copies, and each connection does the rest on its
/// own event loop.
final class Front implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Front.class);
    /// of one front, served or waiting
    private static final int CONNECTIONS_MOST = 20_000;
    /// how long who was told that nothing is available, or has closed its half, may take for the rest
    static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);
    /// A queued client gets this long to take a freed place before another connection is closed for it.
    private static final long DISPLACEMENT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AppId app;
    final KindId kind;
    private final FrontRules rules;
    private final Function<Channel, Reach> reaches;
    private final Channel listener;
    private final AccessCache admitted;
    private final Views views;
    private final UserStatuses users;
    private final Set<FrontConnection> all = ConcurrentHashMap.newKeySet();
    private final Map<InetAddress, Integer> byClient = new ConcurrentHashMap<>();
    /// of the present settings
    volatile Audience audience = Audience.EVERYBODY;
    final FrontCounts counts;
    final ConnectionBalancer balancer;
    private long lastDisplacement = System.nanoTime();

    /// @param address where it listens
    /// @param reaches that of the event loop of a channel
    /// @throws IOException when the port is taken
    Front(
            AppId app,
            KindId kind,
            FrontRules rules,
            InetSocketAddress address,
            FrontCounts counts,
            Views views,
            Admission admission,
            UserStatuses users,
            EventLoopGroup group,
            boolean epoll,
            Function<Channel, Reach> reaches)
            throws IOException {
        this.app = app;
        this.kind = kind;
        this.rules = rules;
        this.counts = counts;
        this.reaches = reaches;
        this.views = views;
        this.users = users;
        this.admitted = new AccessCache(app, admission);
        this.balancer = new ConnectionBalancer(app, rules, views, admitted, counts);
        listener = FrontPorts.listen(group, epoll, address, this::welcome);
        log.info("front listening app={} address={} allow={}", app, address(), rules.allow());
    }

    AppId app() {
        return app;
    }

    FrontRules rules() {
        return rules;
    }

    /// the name of this node
    String gateway() {
        return views.current().nodes().stream()
                .findFirst()
                .map(node -> node.name().value())
                .orElse("");
    }

    /// the connections of its clients, served or waiting
    Collection<FrontConnection> connections() {
        return all;
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    // ---- who comes

    private void welcome(Channel channel) {
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        if (from == null || !isAllowed(from.getAddress())) {
            turnAway(channel, from, Ended.ADDRESS);
            return;
        }
        enter(channel, Caller.plain(from));
    }

    /// Whether an authenticated user may connect from any address.
    boolean admits(Principal by) {
        return AccessPolicy.mayUseFront(by, audience, users);
    }

    /// Somebody who may; whichever way the bytes come.
    private void enter(Channel channel, Caller caller) {
        InetSocketAddress from = caller.address();
        if (all.size() >= CONNECTIONS_MOST) {
            turnAway(channel, from, Ended.CROWDED);
            return;
        }
        int ofClient = byClient.merge(from.getAddress(), 1, Integer::sum);
        // who is refused in the server's words holds a connection meanwhile: as many again, and no more
        if (ofClient > 2 * rules.perClient()) {
            leaves(from);
            turnAway(channel, from, Ended.PER_CLIENT);
            return;
        }
        boolean tooMany = ofClient > rules.perClient();
        FrontConnection connection = new FrontConnection(this, channel, caller, reaches.apply(channel), tooMany);
        all.add(connection);
        channel.pipeline().addLast(connection);
    }

    /// Somebody whose bytes come through handlers of their own, which are there already.
    void enterWrapped(Channel channel, Caller caller) {
        Paced paced = new Paced();
        channel.pipeline().addLast(paced);
        channel.config().setWriteBufferWaterMark(FrontPorts.WATER_MARK);
        enter(channel, caller);
        // it has been so for a while, and the connection waits to hear it
        ChannelHandlerContext before = channel.pipeline().context(paced);
        if (before != null) before.fireChannelActive();
    }

    private void leaves(InetSocketAddress from) {
        byClient.computeIfPresent(from.getAddress(), (_, many) -> many > 1 ? many - 1 : null);
    }

    private void turnAway(Channel channel, InetSocketAddress from, Ended why) {
        counts.ended(why);
        log.warn("connection refused app={} client={} why=\"{}\"", app, from, why.sentence());
        channel.close();
    }

    private boolean isAllowed(InetAddress from) {
        return from.isLoopbackAddress()
                || rules.allow().stream().anyMatch(network -> network.contains(from.getAddress()));
    }

    // ---- what became of it

    void opened() {
        counts.open.incrementAndGet();
        counts.served.increment();
    }

    /// It had a connection to the copy.
    void closed(SessionId copy) {
        counts.open.decrementAndGet();
        balancer.left(copy);
    }

    void gone(FrontConnection connection) {
        if (all.remove(connection)) leaves(connection.from);
    }

    // ---- time

    /// Often.
    void tick(long now) {
        balancer.tick();
        for (FrontConnection connection : all) connection.onLoop(() -> connection.tick(now));
        rules.idleWhenFull().ifPresent(timeout -> makeRoom(timeout, now));
    }

    /// Closes one idle connection for each queued client, starting with the connection that has been idle longest.
    private void makeRoom(Duration timeout, long now) {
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
        for (FrontConnection connection : all) connection.onLoop(() -> connection.end(Ended.CLOSING));
        admitted.close();
        log.info("front closed app={}", app);
    }
}
