package org.carrel.session.agent;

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
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Feed;
import org.carrel.launch.Forks;
import org.carrel.launch.Forks.Child;
import org.carrel.launch.Forks.Connection;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.access.FrontClient;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks after the processes that workloads fork for single connections: ends those whose client has been gone for the
/// front's grace, and sweeps what they leave. R doesn't notice that nobody waits for it any more
/// while it computes. One virtual thread, and one for each end.
public final class ChildKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ChildKeeper.class);

    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    /// while nothing runs that forks: a new view ends it
    private static final Duration REST = Duration.ofMinutes(1);

    private static final Duration SWEEP_EVERY = Duration.ofSeconds(5);
    /// @param since when it was first seen that its client is gone; empty while it isn't
    private record Known(Optional<FrontClient> client, Optional<Long> since) {}

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final Supplier<Map<Long, FrontClient>> clients;
    private final Map<Long, Known> connections = new ConcurrentHashMap<>();
    private final Set<Long> ending = ConcurrentHashMap.newKeySet();
    private final LongAdder ended = new LongAdder();
    private final LongAdder asked = new LongAdder();
    private final Thread thread;
    private String trouble = "";

    ChildKeeper(AgentParts agentParts, Views views, AppCatalog appCatalog, Supplier<Map<Long, FrontClient>> clients) {
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
        this.clients = clients;
        this.thread = Thread.ofVirtual().name("agent children").unstarted(this::run);
    }

    void open() {
        thread.start();
    }

    /// what those use that are there
    public ChildGauge gauge() {
        return new ChildGauge(agentParts, views, this, clients);
    }

    /// how many were ended because their clients were gone
    public long ended() {
        return ended.sum();
    }

    /// how many because somebody asked for it
    public long endedByHand() {
        return asked.sum();
    }

    private void run() {
        long swept = System.nanoTime();
        try (Feed<View> news = views.follow()) {
            while (!news.ended()) {
                Thread.sleep(LOOK_EVERY);
                try {
                    List<Forking> copies = Forking.all(agentParts, views);
                    look(copies);
                    if (System.nanoTime() - swept > SWEEP_EVERY.toNanos()) {
                        sweep(copies);
                        swept = System.nanoTime();
                    }
                    if (copies.isEmpty()) news.next(REST);
                } catch (RuntimeException broken) {
                    log.error("could not check child processes", broken);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(List<Forking> copies) {
        Map<SessionId, Forking> byId = new HashMap<>();
        for (Forking copy : copies) byId.put(copy.session().id(), copy);
        List<Connection> open = open(copies);
        Map<Long, FrontClient> known = clients.get();
        long now = System.nanoTime();
        Set<Long> there = new HashSet<>();
        for (Connection connection : open) {
            Forking copy = byId.get(connection.session());
            if (copy == null) continue;
            there.add(connection.number());
            Known next = connections.merge(
                    connection.number(), seen(connection, known, now), (before, fresh) -> follow(before, fresh));
            if (next.since().isPresent()
                    && isOver(copy.session(), now - next.since().get())) begin(copy, connection.number(), next);
        }
        connections.keySet().retainAll(there);
    }

    private List<Connection> open(List<Forking> copies) {
        List<Connection> open = new ArrayList<>();
        Set<Forks> all = new HashSet<>();
        for (Forking copy : copies) all.add(copy.forks());
        try {
            for (Forks forks : all) open.addAll(forks.connections());
            trouble = "";
        } catch (IOException untold) {
            String said = String.valueOf(untold.getMessage());
            if (!said.equals(trouble))
                log.warn(
                        "could not list open client connections, so computations will keep running after their"
                                + " clients disconnect cause=\"{}\" next=\"modprobe unix_diag\"",
                        said);
            trouble = said;
        }
        return open;
    }

    private static Known seen(Connection connection, Map<Long, FrontClient> known, long now) {
        return connection.isLeft()
                ? new Known(Optional.empty(), Optional.of(now))
                : new Known(Optional.ofNullable(known.get(connection.other())), Optional.empty());
    }

    /// Who its client was is only known while it is there.
    private static Known follow(Known before, Known fresh) {
        return new Known(
                before.client().or(fresh::client),
                fresh.since().isPresent() ? before.since().or(fresh::since) : Optional.empty());
    }

    private boolean isOver(Session session, long nanos) {
        Optional<Duration> grace = appCatalog
                .find(session.app())
                .flatMap(entry -> entry.app().service())
                .flatMap(Service::front)
                .map(FrontRules::grace)
                .orElse(FrontRules.DEFAULT_GRACE);
        return grace.filter(most -> nanos > most.toNanos()).isPresent();
    }

    private void begin(Forking copy, long connection, Known known) {
        if (!ending.add(connection)) return;
        Thread.ofVirtual().name("agent end child").start(() -> {
            try {
                Optional<Child> child = copy.child(one -> one.connection() == connection);
                copy.forks().end(copy.handle(), connection);
                ended.increment();
                log.info(
                        "computation stopped app={} session={} pid={}"
                                + " cpu_ms={} client={} why=\"the client disconnected\"",
                        copy.session().app(),
                        copy.session().id(),
                        child.map(Child::pid).map(String::valueOf).orElse(""),
                        child.map(one -> one.usage().cpuNanos() / 1_000_000).orElse(0L),
                        known.client().map(FrontClient::address).orElse("unknown"));
            } catch (IOException failed) {
                log.warn(
                        "could not stop computation session={} cause=\"{}\"",
                        copy.session().id(),
                        failed.getMessage());
            } finally {
                ending.remove(connection);
            }
        });
    }

    private void sweep(List<Forking> copies) {
        for (Forking copy : copies)
            try {
                copy.forks().sweep(copy.handle(), copy.directories());
            } catch (IOException failed) {
                if (Thread.currentThread().isInterrupted()) return; // closing
                log.warn(
                        "could not clean up after child processes session={} cause=\"{}\"",
                        copy.session().id(),
                        failed.getMessage());
            }
    }

    /// Who is or was at the other end, as far as it was seen.
    Optional<FrontClient> client(long connection) {
        return Optional.ofNullable(connections.get(connection)).flatMap(Known::client);
    }

    /// @return whether a connection is served by this process
    public boolean end(long pid) throws IOException {
        for (Forking copy : Forking.all(agentParts, views)) {
            Optional<Child> child = copy.child(one -> one.pid() == pid);
            if (child.isEmpty()) continue;
            copy.forks().end(copy.handle(), child.get().connection());
            asked.increment();
            log.info(
                    "computation stopped app={} session={} pid={} client={} why=\"requested by an administrator\"",
                    copy.session().app(),
                    copy.session().id(),
                    pid,
                    client(child.get().connection()).map(FrontClient::address).orElse("unknown"));
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
