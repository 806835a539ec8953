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
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.user.Principal;
import org.carrel.cluster.transport.ConnectionLimiters;
import org.carrel.cluster.transport.LastingRegistrations;
import org.carrel.cluster.transport.Reach;
import org.carrel.cluster.transport.Tunnels;
import org.carrel.session.access.Admission;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.Cadence;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.session.agent.Connections;
import org.carrel.session.agent.Connections.AtFront;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.cluster.trust.Trust;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has a front for each app of the present catalogue that wants one. Followed as the catalogue changes: a port that is
/// new is opened and one that is wanted no more is closed, with its connections, within a second.
public final class Fronts implements Tunnels, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Fronts.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    private static final Duration LOOK_PATIENCE = Duration.ofSeconds(2);
    private static final long TICK_MILLIS = 100;
    /// to a copy: its line for greetings, and the greeting
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private record Wanted(AppId app, KindId kind, FrontRules rules) {}

    private final AppCatalog appCatalog;
    private final Predicate<App> hasFront;
    private final Views views;
    private final Admission admission;
    private final ConnectionLimiters connectionLimiters;
    private final Optional<Trust> trust;
    private final Locks locks;
    private final Map<Wanted, EncryptedPort> encrypted = new HashMap<>();
    private final Map<Wanted, Front> open = new ConcurrentHashMap<>();
    private final Map<AppId, FrontCounts> counts = new ConcurrentHashMap<>();
    private final Map<EventExecutor, Reach> reaches = new ConcurrentHashMap<>();
    private final Map<Wanted, String> troubles = new HashMap<>();
    private final BiConsumer<AppId, FrontCounts> counted;
    private final Thread thread;
    private Optional<Loops> loops = Optional.empty();

    /// What lets in who isn't trusted by address.
    /// @param certificate the public listener's, the one of the moment; empty: there is none
    public record Locks(ClientLogins logins, UserStatuses users, Optional<Supplier<ServerKey>> certificate) {}

    /// What there is once a first front is wanted.
    private record Loops(EventLoopGroup group, boolean epoll) {}

    /// @param hasFront  whether an app's kind is reached so
    /// @param admission to sessions of the whole cluster
    /// @param gates     of this node
    /// @param trust     empty where there is no cluster
    /// @param counted   told once of each app that has a front, with what will be counted
    public Fronts(
            AppCatalog appCatalog,
            Predicate<App> hasFront,
            Views views,
            Admission admission,
            ConnectionLimiters connectionLimiters,
            Optional<Trust> trust,
            Locks locks,
            BiConsumer<AppId, FrontCounts> counted) {
        this.hasFront = hasFront;
        this.counted = counted;
        this.appCatalog = appCatalog;
        this.views = views;
        this.admission = admission;
        this.connectionLimiters = connectionLimiters;
        this.trust = trust;
        this.locks = locks;
        this.thread = Thread.ofVirtual().name("fronts").unstarted(this::follow);
    }

    public void open() {
        look();
        thread.start();
    }

    /// where the front of an app listens
    public Optional<InetSocketAddress> address(AppId app) {
        return open.values().stream()
                .filter(front -> front.app().equals(app))
                .map(Front::address)
                .findFirst();
    }

    @Override
    public Answer ask(String name, Principal by) {
        List<Front> allowed =
                open.values().stream().filter(front -> front.admits(by)).toList();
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
            channel.pipeline().addLast(new WebSocketBytes());
            front.enterWrapped(channel, caller);
        });
    }

    /// Those who are there now, the eldest first, at most `Connections.MOST`.
    public List<AtFront> present() throws InterruptedException {
        List<CompletableFuture<@Nullable AtFront>> asked = open.values().stream()
                .flatMap(front -> front.connections().stream())
                .sorted(Comparator.comparingLong(connection -> connection.since))
                .limit(Connections.MOST)
                .map(FrontConnection::look)
                .toList();
        List<AtFront> present = new ArrayList<>();
        long deadline = System.nanoTime() + LOOK_PATIENCE.toNanos();
        for (CompletableFuture<@Nullable AtFront> one : asked)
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

    /// what was counted of an app since the start
    public FrontCounts counts(AppId app) {
        return counts.computeIfAbsent(app, it -> {
            FrontCounts fresh = new FrontCounts();
            counted.accept(it, fresh);
            return fresh;
        });
    }

    /// of clients that are on a copy, here or on another node
    public long connections() {
        return counts.values().stream().mapToLong(FrontCounts::open).sum();
    }

    private void follow() {
        Cadence cadence = new Cadence();
        try {
            while (true) {
                cadence.sleep(LOOK_EVERY);
                try {
                    look();
                } catch (RuntimeException broken) {
                    log.error("could not update the TCP listeners of services", broken);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void look() {
        Map<AppId, Wanted> wanted = new HashMap<>();
        Map<AppId, Audience> audiences = new HashMap<>();
        for (AppCatalog.Entry entry : appCatalog.entries()) {
            App app = entry.app();
            if (!hasFront.test(app)) continue;
            Optional<FrontRules> front = app.service().flatMap(Service::front);
            if (front.isEmpty()) continue;
            wanted.put(app.id(), new Wanted(app.id(), app.kind(), front.get()));
            audiences.put(app.id(), app.audience());
        }
        open.forEach((known, front) -> {
            if (!known.equals(wanted.get(known.app()))) {
                EncryptedPort port = encrypted.remove(known);
                if (port != null) port.close();
                front.close();
                open.remove(known);
            }
        });
        troubles.keySet().retainAll(wanted.values());
        for (Wanted one : wanted.values()) {
            if (!open.containsKey(one)) attempt(one, () -> listen(one));
            if (open.containsKey(one) && !encrypted.containsKey(one)) attempt(one, () -> encrypt(one));
        }
        encrypted.values().forEach(EncryptedPort::look);
        for (Front front : open.values()) front.audience = audiences.getOrDefault(front.app(), Audience.EVERYBODY);
    }

    private interface Opening {
        void run() throws IOException;
    }

    /// A port that is taken is tried again at every look, and told of once.
    private void attempt(Wanted wanted, Opening opening) {
        try {
            opening.run();
            troubles.remove(wanted);
        } catch (IOException taken) {
            String said = String.valueOf(taken.getMessage());
            if (!said.equals(troubles.put(wanted, said)))
                log.error(
                        "could not open the service's TCP port app={} cause=\"{}\""
                                + " next=\"free the port, or configure a different port\"",
                        wanted.app(),
                        said);
        }
    }

    private void listen(Wanted wanted) throws IOException {
        Loops with = loops.orElseGet(this::start);
        InetAddress where = wanted.rules().allow().isEmpty() ? InetAddress.getLoopbackAddress() : FrontPorts.EVERYWHERE;
        open.put(
                wanted,
                new Front(
                        wanted.app(),
                        wanted.kind(),
                        wanted.rules(),
                        new InetSocketAddress(where, wanted.rules().port()),
                        counts(wanted.app()),
                        views,
                        admission,
                        locks.users(),
                        with.group(),
                        with.epoll(),
                        this::reach));
    }

    private void encrypt(Wanted wanted) throws IOException {
        Optional<FrontRules.Encrypted> rules = wanted.rules().encrypted();
        Front front = open.get(wanted);
        if (rules.isEmpty() || front == null) return;
        Supplier<ServerKey> certificate = locks.certificate()
                .orElseThrow(() -> new IOException("the setting `tls-port` requires a certificate; add `tls:"
                        + " {certificate: …, key: …}` to the settings file"));
        Loops with = loops.orElseGet(this::start);
        Encryption encryption =
                new Encryption(certificate, rules.get().clients().map(Path::of));
        encrypted.put(
                wanted, new EncryptedPort(front, rules.get(), encryption, locks.logins(), with.group(), with.epoll()));
    }

    /// For the event loop of a client; those who come by the public listener are on its loops.
    private Reach reach(Channel client) {
        return reaches.computeIfAbsent(
                client.eventLoop(),
                loop -> new Reach(
                        (EventLoop) loop, client instanceof EpollSocketChannel, connectionLimiters, trust, PATIENCE));
    }

    private Loops start() {
        boolean epoll = Epoll.isAvailable();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("front"),
                epoll ? LastingRegistrations.of(EpollIoHandler.newFactory()) : NioIoHandler.newFactory());
        Loops started = new Loops(group, epoll);
        loops = Optional.of(started);
        group.next().scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        return started;
    }

    private void tick() {
        long now = System.nanoTime();
        for (Front front : open.values()) front.tick(now);
    }

    private static void close(EventExecutor loop, Reach reach) {
        try {
            loop.execute(reach::close);
        } catch (RejectedExecutionException ended) {
            // one of the public listener, which has closed all that was on it
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        synchronized (this) {
            encrypted.values().forEach(EncryptedPort::close);
            open.values().forEach(Front::close);
            open.clear();
            loops.ifPresent(it -> {
                reaches.forEach(Fronts::close);
                it.group().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
            });
            loops = Optional.empty();
        }
    }
}
