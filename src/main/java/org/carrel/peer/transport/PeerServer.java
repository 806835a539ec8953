package org.carrel.peer.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeId;
import org.carrel.session.access.Admission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the peer port, on which other nodes connect to this node with mutual TLS. A connection carries either API
/// calls or session traffic, as negotiated through ALPN. The roles in the caller's certificate determine what it may
/// request.
///
/// The local agent authorizes every new connection to a session. The check is repeated at least once a minute, and
/// within a second after the agent's view changes.
public final class PeerServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerServer.class);
    private static final int BACKLOG = 1024;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);
    private static final int SHUTDOWN_SECONDS = 2;
    /// How long HTTP requests may continue during a shutdown, because an interrupted POST would be lost. This limit
    /// does not apply when a new Carrel process takes over.
    private static final Duration REQUEST_GRACE = Duration.ofSeconds(5);
    /// The grace period at shutdown for long-lived connections, which do not end by themselves.
    private static final Duration CONNECTION_GRACE = Duration.ofSeconds(1);
    /// If a peer still opens streams this long after it was sent an HTTP/2 GOAWAY, it is disconnected.
    /// COMPAT(cd1a2a9): Older Carrel versions ignore GOAWAY.
    private static final long GOAWAY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final AttributeKey<Caller> CALLER = AttributeKey.valueOf(PeerServer.class, "caller");

    private record Caller(NodeId node, long sinceNanos) {}

    final PeerServerLimits limits;
    final ConnectionLimiters connectionLimiters = new ConnectionLimiters();
    final PeerServerCounters counts = new PeerServerCounters();
    final PeerRoleGuard guard = new PeerRoleGuard(counts);
    final PeerTls tls;
    final Admission admission;
    final PeerCallRegistry calls;
    /// Handles join requests. If empty, the handshake fails for every client without a certificate.
    final Optional<JoinServer> joins;
    final Map<NodeId, Integer> connectionsByPeer = new ConcurrentHashMap<>();
    final Set<SessionStream> open = ConcurrentHashMap.newKeySet();
    volatile ContentTunnel.Listener contentListener = Optional::empty;
    private final Loop accessChecks = Loop.onDemand("peer-access-checks", Duration.ofSeconds(1), this::recheckAccess);
    private final NodeId self;
    private final Views views;
    private final MultiThreadIoEventLoopGroup group;
    private final Channel listener;
    private final ChannelGroup sessionConnections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ChannelGroup apiConnections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private volatile boolean draining;
    private volatile long drainStartNanos;
    private long checkedVersion;
    private long lastCheckNanos = System.nanoTime();

    /// Opens the peer port, optionally on an inherited socket.
    /// @param admission the local agent's access check
    /// @param views the local agent's views; a change causes open connections to be authorized again
    /// @param joins handles new machines that present a join token issued by this node
    /// @param listening the descriptor of a socket that already listens on the address; the server takes ownership
    ///     of it
    /// @throws IOException if the port is in use
    public PeerServer(
            InetSocketAddress address,
            PeerServerLimits limits,
            ClusterTrust trust,
            Admission admission,
            Views views,
            PeerCallRegistry calls,
            Optional<JoinServer> joins,
            OptionalInt listening)
            throws IOException {
        this.self = trust.node();
        this.joins = joins;
        this.limits = limits;
        this.admission = admission;
        this.views = views;
        this.calls = calls;
        this.tls = PeerTls.server(trust.mutual(Role.ALL));
        boolean epoll = Epoll.isAvailable();
        IoHandlerFactory handlers =
                epoll ? PersistentEpollHandler.of(EpollIoHandler.newFactory()) : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("door"), handlers);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channelFactory(() -> newServerChannel(epoll, listening))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        PeerHandshakeHandler.accept(PeerServer.this, channel, counts.handshakes, limits.handshakes());
                    }
                });
        var bound = (listening.isPresent() ? bootstrap.register() : bootstrap.bind(address)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw new IOException("could not open the peer port on " + address + ": "
                    + bound.cause().getMessage());
        }
        listener = bound.channel();
        // Netty wakes an event loop every second unless the loop has a scheduled task to wait for.
        listener.eventLoop().scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);

        log.info("peer port opened address={} node_id={} until={}", address(), trust.node(), trust.validUntil());
    }

    private static ServerChannel newServerChannel(boolean epoll, OptionalInt listening) {
        if (listening.isPresent()) return new EpollServerSocketChannel(listening.getAsInt());
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /// Returns the listening socket, which is valid until the server drains or closes. The result is empty without
    /// native epoll.
    public Optional<UnixChannel> listener() {
        return listener instanceof UnixChannel unix ? Optional.of(unix) : Optional.empty();
    }

    public void acceptContentTunnels(ContentTunnel.Listener target) {
        contentListener = target;
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    public ConnectionLimiters connectionLimiters() {
        return connectionLimiters;
    }

    public PeerServerCounters counts() {
        return counts;
    }

    /// Registers a connection to a session, whose access is then checked regularly.
    void track(SessionStream stream) {
        open.add(stream);
        accessChecks.request();
    }

    /// @return whether any connection is open
    private boolean recheckAccess() {
        long version = views.current().version();
        long now = System.nanoTime();
        boolean due = version != checkedVersion || now - lastCheckNanos > TimeUnit.SECONDS.toNanos(60);
        if (due) {
            checkedVersion = version;
            lastCheckNanos = now;
        }
        for (SessionStream stream : open) stream.recheckAccess(due);
        return !open.isEmpty();
    }

    /// Stops accepting work, because a new Carrel process is taking over. API calls are aborted. Connections to
    /// sessions continue until they end or this server is closed. If the new process has inherited the listening
    /// socket, new connections wait in its backlog.
    public void leave() {
        drainStartNanos = System.nanoTime();
        draining = true;
        listener.close().awaitUninterruptibly();
        apiConnections.close();
        sessionConnections.forEach(GoAway::send);
    }

    /// Returns the age of each node's newest open connection for calls. Connections that never lead to membership are
    /// left out: those through a WebSocket, and this node's own if it is in its list of peers.
    public Map<NodeId, Duration> connectionAges() {
        Map<NodeId, Duration> ages = new HashMap<>();
        for (Channel connection : apiConnections) {
            Caller caller = connection.attr(CALLER).get();
            if (caller == null) continue;
            Duration age = Duration.ofNanos(System.nanoTime() - caller.sinceNanos());
            ages.merge(caller.node(), age, BinaryOperator.minBy(Comparator.<Duration>naturalOrder()));
        }
        return ages;
    }

    void register(Channel connection, NodeId peer, PeerProtocol protocol) {
        if (!peer.equals(self) && connection.pipeline().get(PeerWebSocketCodec.class) == null)
            connection.attr(CALLER).set(new Caller(peer, System.nanoTime()));
        (protocol == PeerProtocol.API ? apiConnections : sessionConnections).add(connection);
        if (draining) connection.close();
    }

    /// Returns whether a new stream must be rejected because this process is shutting down. The peer then retries
    /// with the new Carrel process.
    boolean shouldReject(Channel stream) {
        if (draining && System.nanoTime() - drainStartNanos > GOAWAY_GRACE_NANOS)
            stream.parent().close();
        return draining;
    }

    private void awaitLastRequests() throws InterruptedException {
        while (!open.isEmpty()) {
            boolean hasRequests = open.stream().anyMatch(stream -> stream.hasRequestWithin(REQUEST_GRACE));
            Duration timeout = hasRequests ? REQUEST_GRACE : CONNECTION_GRACE;
            if (System.nanoTime() - drainStartNanos > timeout.toNanos()) return;
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /// Returns the number of open connections from other nodes to local sessions.
    public int sessionStreams() {
        return open.size();
    }

    /// Counts a new connection from the peer. Returns false if the peer has reached its connection limit.
    boolean enter(NodeId peer) {
        int mine = connectionsByPeer.merge(peer, 1, Integer::sum);
        if (mine <= limits.connectionsPerPeer()) return true;
        leave(peer);
        return false;
    }

    void leave(NodeId peer) {
        connectionsByPeer.computeIfPresent(peer, (node, count) -> count > 1 ? count - 1 : null);
    }

    /// Closes the server after a short grace period for requests in progress.
    @Override
    public void close() {
        if (!draining) {
            leave();
            Threads.runUntilInterrupted(this::awaitLastRequests);
        }
        accessChecks.close();
        group.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_SECONDS + 1, TimeUnit.SECONDS);
        log.info("peer port closed");
    }
}
