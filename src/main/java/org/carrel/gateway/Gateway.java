package org.carrel.gateway;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.NetUtil;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.carrel.auth.identity.Identities;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.view.Views;
import org.carrel.domain.route.Addresses;
import org.carrel.gateway.client.ClientConnection;
import org.carrel.gateway.client.ClientConnections;
import org.carrel.gateway.client.GatewayWorker;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.context.HttpChallenges;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.io.Transport;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.SocketDescriptors;
import org.carrel.gateway.routing.ClientIdentity;
import org.carrel.peer.transport.ContentTunnel;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.peer.transport.PeerWebSocketEndpoint;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Documents;
import org.carrel.session.access.Pages;
import org.carrel.session.access.PathModeRule;
import org.carrel.session.access.PublishedApis;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP server for the portal, the API and all session traffic.
///
/// To start serving, call `open` and then `accept`. To stop, call `close`, which gives the requests in progress time to
/// finish.
///
/// For a hot restart, call `startHandoff` before `close`. The resulting `GatewayHandoff` passes the connections to the
/// new Carrel process.
public final class Gateway implements GatewayHandoff.OldGateway, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Gateway.class);

    private final GatewayContext parts;
    private final MultiThreadIoEventLoopGroup group;
    private final Map<EventExecutor, GatewayWorker> workers;
    private final List<Channel> listeners = new ArrayList<>();
    private final ContentTunnelListener contentListener;
    private Optional<LocalListener> local = Optional.empty();
    private boolean closed;

    private Gateway(
            GatewayContext parts, MultiThreadIoEventLoopGroup group, Map<EventExecutor, GatewayWorker> workers) {
        this.parts = parts;
        this.group = group;
        this.workers = workers;
        this.contentListener =
                new ContentTunnelListener(bootstrap(Optional.empty(), Transport.best(parts.settings.nativeEpoll())));
    }

    /// Preloads Netty's native library and buffer pool, so that `listen` is faster. The call is optional and may
    /// run on any thread. It must come before Carrel drops its root privileges, because other system users may be
    /// unable to read the library's files.
    public static void preload() {
        log.debug("gateway prepared transport={} buffers={}", Transport.best(true), ByteBufAllocator.DEFAULT);
    }

    /// Loads the native TLS library, which is otherwise extracted when the first certificate is used.
    public static void preloadTls() {
        boolean isNative = OpenSsl.isAvailable();
        log.debug("TLS prepared native={}", isNative);
    }

    /// Opens a gateway and starts accepting connections immediately.
    /// @param addresses called for every request, so that the addresses can be reloaded
    /// @throws IOException if an address cannot be bound, in which case nothing is left open
    public static Gateway listen(
            GatewaySettings settings,
            Supplier<Addresses> addresses,
            Identities identities,
            Views views,
            Admission admission,
            Pages pages,
            GatewayMetrics metrics)
            throws IOException {
        Gateway gateway =
                open(settings, List.of(), addresses, identities, views, admission, Optional.empty(), pages, metrics);
        gateway.accept();
        return gateway;
    }

    /// Opens the listening sockets. Clients wait in the backlog until `accept` is called.
    /// @param trust the credentials for connecting to other nodes; empty if there is no cluster
    /// @param listening sockets that are already open. The gateway reuses those that match a configured address and
    ///     closes the rest. It takes ownership of all of them, even if this method fails
    public static Gateway open(
            GatewaySettings settings,
            List<ListeningSocket> listening,
            Supplier<Addresses> addresses,
            Identities identities,
            Views views,
            Admission admission,
            Optional<ClusterTrust> trust,
            Pages pages,
            GatewayMetrics metrics)
            throws IOException {
        // Leak detection samples buffers and costs 1% of CPU time. Tests enable it.
        if (System.getProperty("io.netty.leakDetection.level") == null)
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        Transport transport = Transport.best(settings.nativeEpoll());
        GatewayContext parts =
                new GatewayContext(settings, addresses, identities, views, admission, trust, pages, metrics);
        Map<EventExecutor, GatewayWorker> workers = new IdentityHashMap<>();
        IoHandlerFactory handlers = executor -> {
            EventLoopContext loop = new EventLoopContext((EventLoop) executor, parts, transport);
            workers.put(loop.executor, new GatewayWorker(loop));
            return transport.handlers(loop.coalescing).newHandler(executor);
        };
        MultiThreadIoEventLoopGroup group =
                new MultiThreadIoEventLoopGroup(settings.eventLoops(), new DefaultThreadFactory("gateway"), handlers);
        Gateway gateway = new Gateway(parts, group, workers);
        List<ListeningSocket> unused = new ArrayList<>(listening);
        try {
            for (InetSocketAddress address : settings.listen()) {
                Optional<ListeningSocket> ready = unused.stream()
                        .filter(it -> transport == Transport.EPOLL && it.isBoundTo(address))
                        .findFirst();
                ready.ifPresent(unused::remove);
                gateway.bind(address, ready, transport);
            }
            if (transport == Transport.EPOLL) gateway.local = settings.local().flatMap(gateway::openLocal);
            else if (settings.local().isPresent())
                log.warn("could not open the local socket without the native library next=\"run carrel check\"");
        } catch (IOException unbound) {
            gateway.close();
            throw unbound;
        } finally {
            unused.forEach(ListeningSocket::close);
        }
        workers.values().forEach(GatewayWorker::start);
        log.info(
                "gateway listening addresses={} transport={} loops={}", gateway.addresses(), transport, workers.size());
        return gateway;
    }

    private ServerBootstrap bootstrap(Optional<ListeningSocket> ready, Transport transport) {
        return new ServerBootstrap()
                .group(group)
                .channelFactory(() -> transport.server(ready.map(ListeningSocket::descriptor)))
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_BACKLOG, ListeningSocket.BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Transport.WATER_MARK)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, Transport.READS)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initClient(channel);
                    }
                });
    }

    private void bind(InetSocketAddress address, Optional<ListeningSocket> ready, Transport transport)
            throws IOException {
        ServerBootstrap bootstrap = bootstrap(ready, transport);
        var bound = (ready.isPresent() ? bootstrap.register() : bootstrap.bind(address)).awaitUninterruptibly();
        if (!bound.isSuccess())
            throw new IOException(
                    "could not listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        LoopbackPacing.disable(bound.channel());
        listeners.add(bound.channel());
    }

    /// Opens the Unix socket for `carrel` commands on this node. A failure is only logged, because the portal still
    /// works and the commands can use a token instead.
    private Optional<LocalListener> openLocal(Path path) {
        try {
            return Optional.of(LocalListener.open(path, group, channel -> workers.get(channel.eventLoop())));
        } catch (IOException | RuntimeException failure) {
            log.warn(
                    "could not open the local socket, so `carrel` commands on"
                            + " this node will need a token path={} cause=\"{}\"",
                    path,
                    failure.toString());
            return Optional.empty();
        }
    }

    private void initClient(Channel channel) {
        GatewayWorker worker = workers.get(channel.eventLoop());
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        if (worker == null || from == null || parts.isDraining() || !parts.enter(from.getAddress())) {
            if (worker != null) ResponseEncoder.rejectConnection(worker.loop, channel);
            else channel.close();
            return;
        }
        if (!channel.hasAttr(ClientIdentity.TUNNELED)) parts.offerTls(channel);
        channel.pipeline().addLast(new ClientConnection(worker, channel, from.getAddress(), null));
    }

    /// Lets other nodes reach this node's peer server through the gateway's public port.
    public void attach(PeerWebSocketEndpoint endpoint) {
        parts.peerEndpoint = Optional.of(endpoint);
    }

    /// Lets clients reach TCP fronts through the gateway's public port.
    public void attach(FrontTunnels tunnels) {
        parts.tunnels = tunnels;
    }

    /// Sets the rule that decides which apps a user may open in path mode. Must be called before `accept`.
    public void setPathModeRule(PathModeRule rule) {
        parts.pathMode = rule;
    }

    public void setDocuments(Documents documents) {
        parts.documents = documents;
    }

    public void setPublishedApis(PublishedApis apis) {
        parts.apis = apis;
    }

    /// Passes the requests of published content to another node while this node lacks the gateway role.
    /// @param gateways returns the peers to try, and may block
    public void tunnelContentUnless(BooleanSupplier isGateway, Supplier<List<SocketAddress>> gateways) {
        parts.otherGateways = gateways;
        parts.hasGatewayRole = isGateway;
    }

    public ContentTunnel.Listener contentListener() {
        return contentListener;
    }

    /// Returns the URL at which published content on this machine reaches the gateway.
    public String localUrl() {
        InetSocketAddress address = addresses().stream()
                .filter(it ->
                        it.getAddress().isAnyLocalAddress() || it.getAddress().isLoopbackAddress())
                .findFirst()
                .orElse(address());
        return "http://"
                + (address.getAddress().isAnyLocalAddress()
                        ? "127.0.0.1:" + address.getPort()
                        : NetUtil.toSocketAddressString(address));
    }

    public void setHttpChallenges(HttpChallenges challenges) {
        parts.challenges = challenges;
    }

    public void accept() {
        for (Channel listener : listeners) listener.config().setAutoRead(true);
        local.ifPresent(LocalListener::accept);
    }

    /// Returns duplicates of the listening sockets' descriptors, which the caller owns.
    /// @throws IOException if they cannot be duplicated; the message says what to do
    public List<ListeningSocket> duplicateListeners() throws IOException {
        List<ListeningSocket> duplicates = new ArrayList<>();
        for (Channel listener : listeners) {
            if (!(listener instanceof UnixChannel unix))
                throw new IOException("Carrel cannot restart without downtime, because native epoll is"
                        + " not available; stop Carrel and start it again instead");
            duplicates.add(new ListeningSocket(
                    (InetSocketAddress) listener.localAddress(),
                    SocketDescriptors.duplicate(unix).getFirst()));
        }
        return duplicates;
    }

    /// Takes over a connection from the old Carrel process during a hot restart. May be called from any thread.
    public void adopt(HandedConnection handedConnection) {
        GatewayWorker worker = workers.get(group.next());
        if (worker == null || worker.loop.transport != Transport.EPOLL) handedConnection.drop();
        else new ReceivedConnections(worker).adopt(handedConnection);
    }

    /// Begins a hot restart. From now on, this gateway accepts no connections and starts no requests. New clients
    /// wait for the gateway of the new Carrel process.
    /// @throws IOException if a hot restart is not possible, in which case nothing has changed
    public GatewayHandoff startHandoff() throws IOException {
        GatewayHandoff handoff = new GatewayHandoff(this, duplicateListeners());
        parts.leave();
        contentListener.close();
        for (Channel listener : listeners) listener.close().awaitUninterruptibly();
        local.ifPresent(LocalListener::close);
        return handoff;
    }

    @Override
    public void offerConnections(GatewayHandoff handoff) {
        onLoops(worker -> worker.clients.forEach(connection -> connection.handOver(handoff)));
    }

    /// Returns the first listening address.
    public InetSocketAddress address() {
        return addresses().getFirst();
    }

    public List<InetSocketAddress> addresses() {
        return listeners.stream()
                .map(listener -> (InetSocketAddress) listener.localAddress())
                .toList();
    }

    /// Returns the number of open client connections.
    @Override
    public int connections() {
        return parts.connections();
    }

    /// Returns the direct memory that the buffer pool holds, in bytes, whether or not it is in use.
    long pooledBytes() {
        return ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider pool
                ? pool.metric().usedDirectMemory()
                : 0;
    }

    /// Closes idle upstream connections and leases. Leases that are in use stay open until their requests end.
    @Override
    public void closeIdle() {
        onLoops(worker -> worker.leases.endAll());
    }

    @Override
    public void close() {
        close(parts.settings.drainDeadline());
    }

    /// @param timeout how long to wait for requests in progress
    public void close(Duration timeout) {
        synchronized (this) {
            if (closed) return;
            closed = true;
        }
        long startNanos = System.nanoTime();
        parts.drain();
        contentListener.close();
        for (Channel listener : listeners) listener.close().awaitUninterruptibly();
        local.ifPresent(LocalListener::close);
        // A client's traffic may pass through one of the peer connections that are closed below. Drain the clients
        // first, so that they learn why they are disconnected.
        onLoops(worker -> worker.clients.forEach(ClientConnections.Member::drain));
        // Peer connections and tunnels never end by themselves. Other nodes will reconnect.
        parts.peerEndpoint.ifPresent(PeerWebSocketEndpoint::close);
        parts.tunnelled.close();
        int remaining = awaitRequests(startNanos, timeout);
        onLoops(worker -> {
            worker.clients.forEach(ClientConnections.Member::close);
            worker.end();
        });
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(6, TimeUnit.SECONDS);
        log.info(
                "gateway closed cut_off={} took_ms={}",
                remaining,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    /// @return the number of connections that were still open at the deadline
    private int awaitRequests(long startNanos, Duration timeout) {
        while (true) {
            int remaining = parts.connections();
            if (remaining == 0 || System.nanoTime() - startNanos > timeout.toNanos()) return remaining;
            try {
                TimeUnit.MILLISECONDS.sleep(20);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return remaining;
            }
            onLoops(worker -> worker.clients.forEach(ClientConnections.Member::drain));
        }
    }

    private void onLoops(java.util.function.Consumer<GatewayWorker> action) {
        List<CompletableFuture<Void>> done = new ArrayList<>();
        for (GatewayWorker worker : workers.values()) {
            if (worker.loop.executor.isShuttingDown()) continue;
            done.add(CompletableFuture.runAsync(() -> action.accept(worker), worker.loop.executor));
        }
        CompletableFuture.allOf(done.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, 5, TimeUnit.SECONDS)
                .join();
    }
}
