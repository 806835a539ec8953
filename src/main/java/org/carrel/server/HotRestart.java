package org.carrel.server;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.gateway.Departure;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.Listening;
import org.carrel.gateway.restart.Successor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A server that gives its place to a successor. Until that has truly taken it, everything that was given is kept
/// here too, so that the place can be had back.
final class HotRestart {
    private static final Logger log = LoggerFactory.getLogger(HotRestart.class);
    /// promised sessions aren't written down; at most so long is waited for a moment without any
    private static final Duration PROMISES = Duration.ofSeconds(3);
    private static final Duration PAGES = Duration.ofSeconds(5);
    private static final Duration TOOK = Duration.ofSeconds(30);

    private final Server server;
    private final Departure departure;
    /// of the door, where the successor takes it
    private final List<Listening> door;

    private final List<HandedConnection> kept = new ArrayList<>();

    private HotRestart(Server server, Departure departure, List<Listening> door) {
        this.door = door;
        this.server = server;
        this.departure = departure;
    }

    /// @throws IOException when it can't even begin: the server is as before
    static HotRestart begin(Server server, boolean withDoor) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PROMISES.toNanos();
        while (hasPromises(server) && System.nanoTime() < deadline) TimeUnit.MILLISECONDS.sleep(20);
        List<Listening> door = withDoor ? server.doorListening() : List.of();
        try {
            return new HotRestart(server, server.gateway().leave(), door);
        } catch (IOException impossible) {
            door.forEach(Listening::close);
            throw impossible;
        }
    }

    private static boolean hasPromises(Server server) {
        for (Session session : server.agent().current().sessions().values())
            if (session.state() instanceof SessionState.Reserved) return true;
        return false;
    }

    /// @return it has taken our place; else the caller opens another server, with what `listeners` and `parcels` give
    boolean to(Successor successor) throws InterruptedException {
        long began = System.nanoTime();
        boolean behind = false;
        try {
            departure.settle(PAGES);
            give(successor);
            server.closeBehind();
            behind = true;
            departure.sweep();
            give(successor);
            successor.yours(departure.connections());
            successor.awaitTook(TOOK);
            kept.forEach(HandedConnection::drop);
            kept.clear();
            listeners().forEach(Listening::close);
            log.info(
                    "hot restart completed successor={} left={} took_ms={}",
                    successor.pid(),
                    departure.connections(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
            return true;
        } catch (IOException failed) {
            log.warn(
                    "hot restart failed, so this process continues to serve requests successor={} cause=\"{}\"",
                    successor.pid(),
                    failed.getMessage());
            if (!behind) server.closeBehind();
            return false;
        }
    }

    private void give(Successor successor) throws IOException {
        List<HandedConnection> parcels = departure.parcels();
        kept.addAll(parcels);
        for (HandedConnection handedConnection : parcels) successor.give(handedConnection);
    }

    List<Listening> listeners() {
        List<Listening> all = new ArrayList<>(departure.listeners());
        all.addAll(door);
        return all;
    }

    /// What was given to a successor that didn't take it.
    List<HandedConnection> parcels() {
        return kept;
    }

    Departure departure() {
        return departure;
    }
}
