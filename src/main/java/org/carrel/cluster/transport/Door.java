package org.carrel.cluster.transport;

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
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.NodeId;
import org.carrel.session.access.Admission;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one port by which other nodes of the cluster reach this one: mutual TLS, then by ALPN the agent's interface
/// or connections to sessions. What a node may ask for is in its certificate. Every new connection to a session is
/// admitted by the agent, as at the node's own gateway.
///
/// What is open is looked at again every second when the view has changed, once a minute in any case.
public final class Door implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Door.class);
    private static final int BACKLOG = 1024;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);
    private static final int SHUTDOWN_SECONDS = 2;
    /// for requests under way, when no program is there to come after this one: a POST that is cut is lost
    private static final Duration LAST_REQUESTS = Duration.ofSeconds(5);
    /// for other connections, which don't end by themselves
    private static final Duration LAST_WORDS = Duration.ofSeconds(1);
    /// Who opens streams later than this hasn't understood that it shall not, as an older version doesn't.
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    final DoorLimits limits;
    final ConnectionLimiters gates = new ConnectionLimiters();
    final DoorCounts counts = new DoorCounts();
    final Guard guard = new Guard(counts);
    final PeerTls tls;
    final Admission admission;
    final Calls calls;
    /// where this node makes others nodes; empty: nobody without a certificate gets past the handshake
    final Optional<JoinServer> joins;
    final Map<NodeId, Integer> byPeer = new ConcurrentHashMap<>();
    final Set<SessionStream> open = ConcurrentHashMap.newKeySet();
    private final Views views;
    private final MultiThreadIoEventLoopGroup group;
    private final Channel listener;
    private final ChannelGroup toSessions = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ChannelGroup toAgent = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private volatile boolean leaving;
    private volatile long left;
    private long checkedVersion;
    private long checked = System.nanoTime();

    /// @param admission of this node's agent
    /// @param views     of this node's agent: what a look again is due by
    /// @throws IOException when the port is taken; the message says so
    public static Door open(
            InetSocketAddress address, DoorLimits limits, Trust trust, Admission admission, Views views, Calls calls)
            throws IOException {
        return new Door(address, limits, trust, admission, views, calls, Optional.empty(), OptionalInt.empty());
    }

    /// @param joins     for newcomers with a token, while this node has given out some
    /// @param listening descriptor of a socket that listens there already, the door's from now on
    public static Door open(
            InetSocketAddress address,
            DoorLimits limits,
            Trust trust,
            Admission admission,
            Views views,
            Calls calls,
            Optional<JoinServer> joins,
            OptionalInt listening)
            throws IOException {
        return new Door(address, limits, trust, admission, views, calls, joins, listening);
    }

    private Door(
            InetSocketAddress address,
            DoorLimits limits,
            Trust trust,
            Admission admission,
            Views views,
            Calls calls,
            Optional<JoinServer> joins,
            OptionalInt listening)
            throws IOException {
        this.joins = joins;
        this.limits = limits;
        this.admission = admission;
        this.views = views;
        this.calls = calls;
        this.tls = PeerTls.server(trust.mutual(Role.ALL));
        boolean epoll = Epoll.isAvailable();
        IoHandlerFactory handlers =
                epoll ? LastingRegistrations.of(EpollIoHandler.newFactory()) : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("door"), handlers);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channelFactory(() -> server(epoll, listening))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Arriving.welcome(Door.this, channel, counts.handshakes, limits.handshakes());
                    }
                });
        var bound = (listening.isPresent() ? bootstrap.register() : bootstrap.bind(address)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw new IOException("could not open the peer port on " + address + ": "
                    + bound.cause().getMessage());
        }
        listener = bound.channel();
        group.next().scheduleAtFixedRate(this::tick, 1, 1, TimeUnit.SECONDS);
        log.info("peer port opened address={} node_id={} until={}", address(), trust.node(), trust.validUntil());
    }

    private static ServerChannel server(boolean epoll, OptionalInt listening) {
        if (listening.isPresent()) return new EpollServerSocketChannel(listening.getAsInt());
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /// What listens, as long as this is neither closed nor left; empty without native epoll.
    public Optional<UnixChannel> listener() {
        return listener instanceof UnixChannel unix ? Optional.of(unix) : Optional.empty();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    public ConnectionLimiters gates() {
        return gates;
    }

    public DoorCounts counts() {
        return counts;
    }

    private void tick() {
        long version = views.current().version();
        long now = System.nanoTime();
        boolean due = version != checkedVersion || now - checked > TimeUnit.SECONDS.toNanos(60);
        if (due) {
            checkedVersion = version;
            checked = now;
        }
        for (SessionStream stream : open) stream.look(due);
    }

    /// Another program takes this one's place: nothing new begins here, calls are broken off, and connections to
    /// sessions go on until they end or this is closed. Who connects waits where somebody else holds the socket.
    public void leave() {
        left = System.nanoTime();
        leaving = true;
        listener.close().awaitUninterruptibly();
        toAgent.close();
        toSessions.forEach(GoAway::send);
    }

    void greeted(Channel connection, Protocol protocol) {
        (protocol == Protocol.SESSION ? toSessions : toAgent).add(connection);
        if (leaving) connection.close();
    }

    /// @return whether the stream must not be: its opener is to ask whoever came after us
    boolean isTooLate(Channel stream) {
        if (leaving && System.nanoTime() - left > LATE_NANOS) stream.parent().close();
        return leaving;
    }

    private void awaitLastRequests() {
        try {
            while (!open.isEmpty()) {
                boolean asked = open.stream().anyMatch(stream -> stream.hasRequestOf(LAST_REQUESTS));
                Duration patience = asked ? LAST_REQUESTS : LAST_WORDS;
                if (System.nanoTime() - left > patience.toNanos()) return;
                TimeUnit.MILLISECONDS.sleep(10);
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    /// connections of other nodes' users to sessions, open now
    public int sessionStreams() {
        return open.size();
    }

    /// Takes a place for one more connection of this peer.
    boolean enter(NodeId peer) {
        int mine = byPeer.merge(peer, 1, Integer::sum);
        if (mine <= limits.connectionsPerPeer()) return true;
        leave(peer);
        return false;
    }

    void leave(NodeId peer) {
        byPeer.computeIfPresent(peer, (node, count) -> count > 1 ? count - 1 : null);
    }

    /// What is under way has a moment to end.
    @Override
    public void close() {
        if (!leaving) {
            leave();
            awaitLastRequests();
        }
        group.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_SECONDS + 1, TimeUnit.SECONDS);
        log.info("peer port closed");
    }
}
