package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Loop;
import org.carrel.base.LoopGuard;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.user.Principal;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.peer.transport.ConnectionLimiters;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.peer.transport.PersistentEpollHandler;
import org.carrel.peer.transport.SessionConnector;
import org.carrel.session.access.Admission;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a TCP front for each app that needs one. Changes to the app catalog take effect within a second. When a port is
/// no longer needed, its connections are closed too.
public final class Fronts implements FrontTunnels, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Fronts.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(2);
    private static final long TICK_MILLIS = 100;
    /// The timeout for connecting to a replica. It includes the time in the replica's queue and the wait for the
    /// Rserve greeting.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    record FrontSpec(AppId app, KindId kind, FrontRules rules) {}

    private final AppCatalog appCatalog;
    private final Predicate<App> hasFront;
    private final Views views;
    private final Admission admission;
    private final ConnectionLimiters connectionLimiters;
    private final Optional<ClusterTrust> trust;
    private final ClientAuthentication authentication;
    private final Map<FrontSpec, FrontTlsPort> encrypted = new HashMap<>();
    private final Map<FrontSpec, Front> open = new ConcurrentHashMap<>();
    private final Map<AppId, FrontCounts> counts = new ConcurrentHashMap<>();
    private final Map<EventExecutor, SessionConnector> connectors = new ConcurrentHashMap<>();
    private final Map<FrontSpec, String> lastErrors = new HashMap<>();
    private final BiConsumer<AppId, FrontCounts> onCountersCreated;
    private final Loop refreshes = Loop.onDemand("fronts", REFRESH_INTERVAL, this::refresh);
    private final LoopGuard ticks = new LoopGuard("front-timeouts");
    private Optional<Loops> loops = Optional.empty();

    /// The dependencies for authenticating clients that are not trusted by IP address.
    /// @param certificate supplies the public listener's current certificate; empty if the listener has none
    public record ClientAuthentication(
            ClientLogins logins, UserStatuses users, Optional<Supplier<ServerKey>> certificate) {}

    /// The event loops, which are created when the first TCP front opens.
    private record Loops(EventLoopGroup group, boolean epoll) {}

    /// @param hasFront tests whether clients reach an app through a TCP front
    /// @param admission checks access to sessions anywhere in the cluster
    /// @param connectionLimiters the connection limiters of this node
    /// @param trust the credentials for connecting to other nodes; empty if there is no cluster
    /// @param onCountersCreated receives an app's counters once, when they are created
    public Fronts(
            AppCatalog appCatalog,
            Predicate<App> hasFront,
            Views views,
            Admission admission,
            ConnectionLimiters connectionLimiters,
            Optional<ClusterTrust> trust,
            ClientAuthentication authentication,
            BiConsumer<AppId, FrontCounts> onCountersCreated) {
        this.hasFront = hasFront;
        this.onCountersCreated = onCountersCreated;
        this.appCatalog = appCatalog;
        this.views = views;
        this.admission = admission;
        this.connectionLimiters = connectionLimiters;
        this.trust = trust;
        this.authentication = authentication;
    }

    public void open() {
        appCatalog.onReload(refreshes::request);
        if (refresh()) refreshes.request();
    }

    /// Returns the address on which the app's TCP front listens.
    public Optional<InetSocketAddress> address(AppId app) {
        return open.values().stream()
                .filter(front -> front.app().equals(app))
                .map(Front::address)
                .findFirst();
    }

    @Override
    public Answer find(String name, Principal principal) {
        List<Front> allowed =
                open.values().stream().filter(front -> front.admits(principal)).toList();
        List<Front> named = allowed.stream()
                .filter(front -> front.app().value().equals(name))
                .toList();
        if (named.isEmpty())
            named = allowed.stream()
                    .filter(front -> front.kind.value().equals(name))
                    .toList();
        if (named.size() != 1) return new Answer.Absent();
        Front front = named.getFirst();
        return new Answer.Open((channel, caller) -> {
            channel.pipeline().addLast(new QapWebSocketCodec());
            front.serveWrapped(channel, caller);
        });
    }

    /// Returns up to `FrontConnectionList.MAX_LISTED` current connections, oldest first.
    public List<AtFront> listConnections() throws InterruptedException {
        List<CompletableFuture<@Nullable AtFront>> snapshots = open.values().stream()
                .flatMap(front -> front.connections().stream())
                .sorted(Comparator.comparingLong(connection -> connection.since))
                .limit(FrontConnectionList.MAX_LISTED)
                .map(FrontConnection::snapshotAsync)
                .toList();
        List<AtFront> present = new ArrayList<>();
        long deadline = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
        for (CompletableFuture<@Nullable AtFront> one : snapshots)
            try {
                AtFront seen = one.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
                if (seen != null) present.add(seen);
            } catch (TimeoutException busy) {
                log.debug("timed out reading the state of a connection");
            } catch (ExecutionException broken) {
                throw new IllegalStateException(broken.getCause());
            }
        return present;
    }

    /// Returns the app's counters, which accumulate from the start of this process.
    public FrontCounts counts(AppId app) {
        return counts.computeIfAbsent(app, it -> {
            FrontCounts fresh = new FrontCounts();
            onCountersCreated.accept(it, fresh);
            return fresh;
        });
    }

    /// Returns how many of this gateway's clients are connected to a replica. The replica can be on any node.
    public long connections() {
        return counts.values().stream().mapToLong(FrontCounts::open).sum();
    }

    /// @return whether any app needs a front, whose port, certificates and audience must be checked again
    private synchronized boolean refresh() {
        Map<AppId, FrontSpec> wanted = new HashMap<>();
        Map<AppId, Audience> audiences = new HashMap<>();
        for (AppCatalog.Entry entry : appCatalog.entries()) {
            App app = entry.app();
            if (!hasFront.test(app)) continue;
            Optional<FrontRules> front = app.service().flatMap(Service::front);
            if (front.isEmpty()) continue;
            wanted.put(app.id(), new FrontSpec(app.id(), app.kind(), front.get()));
            audiences.put(app.id(), app.audience());
        }
        open.forEach((known, front) -> {
            if (!known.equals(wanted.get(known.app()))) {
                FrontTlsPort port = encrypted.remove(known);
                if (port != null) port.close();
                front.close();
                open.remove(known);
            }
        });
        lastErrors.keySet().retainAll(wanted.values());
        for (FrontSpec one : wanted.values()) {
            if (!open.containsKey(one)) attempt(one, () -> listen(one));
            if (open.containsKey(one) && !encrypted.containsKey(one)) attempt(one, () -> openTlsPort(one));
        }
        encrypted.values().forEach(FrontTlsPort::reloadCertificates);
        for (Front front : open.values()) front.audience = audiences.getOrDefault(front.app(), Audience.EVERYBODY);
        return !wanted.isEmpty();
    }

    private interface Opening {
        void run() throws IOException;
    }

    /// Tries to open a port. A failed attempt is repeated on every refresh, but the same error is logged only once.
    private void attempt(FrontSpec wanted, Opening opening) {
        try {
            opening.run();
            lastErrors.remove(wanted);
        } catch (IOException taken) {
            String message = String.valueOf(taken.getMessage());
            if (!message.equals(lastErrors.put(wanted, message)))
                log.error(
                        "could not open the service's TCP port app={} cause=\"{}\""
                                + " next=\"free the port, or configure a different port\"",
                        wanted.app(),
                        message);
        }
    }

    private void listen(FrontSpec wanted) throws IOException {
        Loops with = loops.orElseGet(this::startEventLoops);
        InetAddress where =
                wanted.rules().allow().isEmpty() ? InetAddress.getLoopbackAddress() : FrontPorts.WILDCARD_ADDRESS;
        open.put(
                wanted,
                new Front(
                        wanted,
                        new InetSocketAddress(where, wanted.rules().port()),
                        counts(wanted.app()),
                        views,
                        admission,
                        authentication.users(),
                        with.group(),
                        with.epoll(),
                        this::connectorFor));
    }

    private void openTlsPort(FrontSpec wanted) throws IOException {
        Optional<FrontRules.Encrypted> rules = wanted.rules().encrypted();
        Front front = open.get(wanted);
        if (rules.isEmpty() || front == null) return;
        Supplier<ServerKey> certificate = authentication
                .certificate()
                .orElseThrow(() -> new IOException("the setting `tls-port` requires a certificate; add `tls:"
                        + " {certificate: …, key: …}` to the settings file"));
        Loops with = loops.orElseGet(this::startEventLoops);
        FrontTlsContext encryption =
                new FrontTlsContext(certificate, rules.get().clients().map(Path::of));
        encrypted.put(
                wanted,
                new FrontTlsPort(front, rules.get(), encryption, authentication.logins(), with.group(), with.epoll()));
    }

    /// Returns the connector for the client's event loop. WebSocket clients use the public listener's event loops.
    private SessionConnector connectorFor(Channel client) {
        return connectors.computeIfAbsent(
                client.eventLoop(),
                loop -> new SessionConnector(
                        (EventLoop) loop,
                        client instanceof EpollSocketChannel,
                        connectionLimiters,
                        trust,
                        CONNECT_TIMEOUT));
    }

    private Loops startEventLoops() {
        boolean epoll = Epoll.isAvailable();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("front"),
                epoll ? PersistentEpollHandler.of(EpollIoHandler.newFactory()) : NioIoHandler.newFactory());
        Loops started = new Loops(group, epoll);
        loops = Optional.of(started);
        group.next().scheduleAtFixedRate(() -> ticks.run(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        return started;
    }

    private void tick() {
        long now = System.nanoTime();
        for (Front front : open.values()) front.tick(now);
    }

    private static void close(EventExecutor loop, SessionConnector connector) {
        try {
            loop.execute(connector::close);
        } catch (RejectedExecutionException ended) {
            // The event loop belonged to the public listener, which has already closed all of its channels.
        }
    }

    @Override
    public void close() {
        refreshes.close();
        ticks.close();
        synchronized (this) {
            encrypted.values().forEach(FrontTlsPort::close);
            open.values().forEach(Front::close);
            open.clear();
            loops.ifPresent(it -> {
                connectors.forEach(Fronts::close);
                it.group().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
            });
            loops = Optional.empty();
        }
    }
}
