package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.launch.ForkingServers.Connection;
import org.carrel.session.access.FrontClient;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.ForkingSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supervises the child processes that apps such as Rserve fork for each connection.
///
/// While R computes, it does not notice that its client has disconnected. After a disconnect, this class therefore
/// waits for the TCP front's grace period and then terminates the child process. The class also deletes the files that
/// child processes leave behind.
///
/// Checks run on one virtual thread. Each termination runs on a separate thread.
public final class ChildProcessSupervisor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ChildProcessSupervisor.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    /// The interval between checks while no running app forks child processes. A new `View` triggers an earlier
    /// check.
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);
    /// @param disconnectedAt the time at which the disconnect was first detected, or empty while the client is
    ///     connected
    private record ConnectionState(Optional<FrontClient> client, Optional<Long> disconnectedAt) {}

    private final Agent agent;
    private final AppCatalog appCatalog;
    private final Supplier<Map<Long, FrontClient>> clients;
    private final Map<Long, ConnectionState> connections = new ConcurrentHashMap<>();
    private final Set<Long> terminating = ConcurrentHashMap.newKeySet();
    private final LongAdder terminatedOnDisconnect = new LongAdder();
    private final LongAdder terminatedOnRequest = new LongAdder();
    private final Feed<View> updates;
    private final Loop loop = Loop.of("agent children", CHECK_INTERVAL, this::runRound);
    private long sweptNanos = System.nanoTime();
    private String lastError = "";

    /// Starts supervising.
    /// @param clients supplies the connected clients, keyed by the kernel's socket number for Carrel's end of each
    ///     connection
    public ChildProcessSupervisor(Agent agent, AppCatalog appCatalog, Supplier<Map<Long, FrontClient>> clients) {
        this.agent = agent;
        this.appCatalog = appCatalog;
        this.clients = clients;
        this.updates = agent.followSessions();
        loop.start();
    }

    /// Returns a gauge that measures the resource usage of the running child processes.
    public ChildProcessGauge gauge() {
        return new ChildProcessGauge(agent, this, clients);
    }

    /// Returns the number of child processes that were terminated because their clients had disconnected.
    public long terminatedOnDisconnect() {
        return terminatedOnDisconnect.sum();
    }

    /// Returns the number of child processes that were terminated at an administrator's request.
    public long terminatedOnRequest() {
        return terminatedOnRequest.sum();
    }

    private Trigger runRound() throws InterruptedException {
        Thread.sleep(CHECK_INTERVAL);
        if (updates.ended()) return Trigger.END;
        List<ForkingSession> replicas = agent.forkingSessions();
        check(replicas);
        if (System.nanoTime() - sweptNanos > CLEANUP_INTERVAL.toNanos()) {
            cleanUp(replicas);
            sweptNanos = System.nanoTime();
        }
        return replicas.isEmpty() ? updates.trigger(IDLE_INTERVAL) : Trigger.NOW;
    }

    private void check(List<ForkingSession> replicas) {
        Map<SessionId, ForkingSession> byId = new HashMap<>();
        for (ForkingSession replica : replicas) byId.put(replica.session().id(), replica);
        List<Connection> open = open(replicas);
        Map<Long, FrontClient> known = clients.get();
        long now = System.nanoTime();
        Set<Long> openNumbers = new HashSet<>();
        for (Connection connection : open) {
            ForkingSession replica = byId.get(connection.session());
            if (replica == null) continue;
            openNumbers.add(connection.inode());
            ConnectionState next = connections.merge(
                    connection.inode(), observe(connection, known, now), ChildProcessSupervisor::merge);
            if (next.disconnectedAt().isPresent()
                    && hasGraceExpired(
                            replica.session(), now - next.disconnectedAt().get()))
                startTermination(replica, connection.inode(), next);
        }
        connections.keySet().retainAll(openNumbers);
    }

    private List<Connection> open(List<ForkingSession> replicas) {
        List<Connection> open = new ArrayList<>();
        Set<ForkingServers> all = new HashSet<>();
        for (ForkingSession replica : replicas) all.add(replica.forks());
        try {
            for (ForkingServers forks : all) open.addAll(forks.connections());
            lastError = "";
        } catch (IOException failure) {
            String message = String.valueOf(failure.getMessage());
            if (!message.equals(lastError))
                log.warn(
                        "could not list open client connections, so computations will keep running after their"
                                + " clients disconnect cause=\"{}\" next=\"modprobe unix_diag\"",
                        message);
            lastError = message;
        }
        return open;
    }

    private static ConnectionState observe(Connection connection, Map<Long, FrontClient> known, long now) {
        return connection.isClosedByClient()
                ? new ConnectionState(Optional.empty(), Optional.of(now))
                : new ConnectionState(Optional.ofNullable(known.get(connection.peerInode())), Optional.empty());
    }

    /// Merges a new observation of a connection into its previous state. The result keeps a client that is already
    /// known, because the client can no longer be identified after it disconnects.
    private static ConnectionState merge(ConnectionState before, ConnectionState fresh) {
        return new ConnectionState(
                before.client().or(fresh::client),
                fresh.disconnectedAt().isPresent()
                        ? before.disconnectedAt().or(fresh::disconnectedAt)
                        : Optional.empty());
    }

    private boolean hasGraceExpired(Session session, long nanos) {
        Optional<Duration> grace = appCatalog
                .find(session.app())
                .flatMap(entry -> entry.app().service())
                .flatMap(Service::front)
                .map(FrontRules::grace)
                .orElse(FrontRules.DEFAULT_GRACE);
        return grace.filter(limit -> nanos > limit.toNanos()).isPresent();
    }

    private void startTermination(ForkingSession replica, long connection, ConnectionState known) {
        if (!terminating.add(connection)) return;
        Thread.ofVirtual().name("agent end child").start(() -> {
            try {
                Optional<Child> child = replica.child(one -> one.connection() == connection);
                replica.forks().end(replica.handle(), connection);
                terminatedOnDisconnect.increment();
                log.info(
                        "computation stopped app={} session={} pid={}"
                                + " cpu_ms={} client={} reason=\"the client disconnected\"",
                        replica.session().app(),
                        replica.session().id(),
                        child.map(Child::pid).map(String::valueOf).orElse(""),
                        child.map(one -> one.usage().cpuNanos() / 1_000_000).orElse(0L),
                        known.client().map(FrontClient::address).orElse("unknown"));
            } catch (IOException failed) {
                log.warn(
                        "could not stop computation session={} cause=\"{}\"",
                        replica.session().id(),
                        failed.getMessage());
            } finally {
                terminating.remove(connection);
            }
        });
    }

    private void cleanUp(List<ForkingSession> replicas) {
        for (ForkingSession replica : replicas)
            try {
                replica.forks().sweep(replica.handle(), replica.directories());
            } catch (IOException failed) {
                if (Thread.currentThread().isInterrupted()) return; // The supervisor is shutting down.
                log.warn(
                        "could not clean up after child processes session={} cause=\"{}\"",
                        replica.session().id(),
                        failed.getMessage());
            }
    }

    /// Returns the current or former client of a connection, if known.
    Optional<FrontClient> client(long connection) {
        return Optional.ofNullable(connections.get(connection)).flatMap(ConnectionState::client);
    }

    /// Terminates the child process with the given PID.
    /// @return false if no such process is serving a connection
    public boolean terminate(long pid) throws IOException {
        for (ForkingSession replica : agent.forkingSessions()) {
            Optional<Child> child = replica.child(one -> one.pid() == pid);
            if (child.isEmpty()) continue;
            replica.forks().end(replica.handle(), child.get().connection());
            terminatedOnRequest.increment();
            log.info(
                    "computation stopped app={} session={} pid={} client={} reason=\"requested by an administrator\"",
                    replica.session().app(),
                    replica.session().id(),
                    pid,
                    client(child.get().connection()).map(FrontClient::address).orElse("unknown"));
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        loop.stop();
        updates.close();
    }
}
