package org.carrel.server.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.Successor;
import org.carrel.server.Server;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands a running server over to a successor process. Until the successor confirms the takeover, the old process keeps
/// its own copies of all sockets and connections. If the restart fails, the old process uses those copies to resume
/// serving.
final class HotRestart {
    private static final Logger log = LoggerFactory.getLogger(HotRestart.class);
    /// The maximum time to wait until no session is in the reserved state. Reservations are not persisted, so a
    /// restart would lose them.
    private static final Duration RESERVATION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PAGE_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final Server server;
    private final GatewayHandoff departure;
    /// The listening sockets of the peer port, if the successor takes them over.
    private final List<ListeningSocket> peerListeners;

    private final List<HandedConnection> retained = new ArrayList<>();

    private HotRestart(Server server, GatewayHandoff departure, List<ListeningSocket> peerListeners) {
        this.peerListeners = peerListeners;
        this.server = server;
        this.departure = departure;
    }

    /// @throws IOException if the restart cannot be started, in which case the server is unchanged
    static HotRestart start(Server server, boolean includesPeerPort) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + RESERVATION_TIMEOUT.toNanos();
        while (hasReservations(server) && System.nanoTime() < deadline) TimeUnit.MILLISECONDS.sleep(20);
        List<ListeningSocket> peerListeners = includesPeerPort ? server.peerListeners() : List.of();
        try {
            return new HotRestart(server, server.gateway().startHandoff(), peerListeners);
        } catch (IOException impossible) {
            peerListeners.forEach(ListeningSocket::close);
            throw impossible;
        }
    }

    private static boolean hasReservations(Server server) {
        for (Session session : server.agent().current().sessions().values())
            if (session.state() instanceof SessionState.Reserved) return true;
        return false;
    }

    /// Hands the server over to the successor.
    /// @return true if the successor has taken over. Otherwise, the caller must open a new server with the results
    ///     of `listeners` and `retainedConnections`.
    boolean handOverTo(Successor successor) throws InterruptedException {
        long startNanos = System.nanoTime();
        boolean serverClosed = false;
        successor.startReporting();
        try {
            departure.awaitPages(PAGE_REQUEST_TIMEOUT);
            sendConnections(successor);
            server.closeForHandoff();
            serverClosed = true;
            departure.sweep();
            sendConnections(successor);
            successor.transferControl(departure.connections());
            successor.awaitTakeover();
            retained.forEach(HandedConnection::drop);
            retained.clear();
            listeners().forEach(ListeningSocket::close);
            log.info(
                    "hot restart completed successor={} left={} took_ms={}",
                    successor.pid(),
                    departure.connections(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            return true;
        } catch (IOException failed) {
            successor.abort(failed);
            log.warn(
                    "hot restart failed, so this process continues to serve requests successor={} cause=\"{}\"",
                    successor.pid(),
                    failed.getMessage());
            if (!serverClosed) server.closeForHandoff();
            return false;
        }
    }

    private void sendConnections(Successor successor) throws IOException {
        List<HandedConnection> connections = departure.takeHandedOver();
        retained.addAll(connections);
        for (HandedConnection handedConnection : connections) successor.sendConnection(handedConnection);
    }

    List<ListeningSocket> listeners() {
        List<ListeningSocket> all = new ArrayList<>(departure.listeners());
        all.addAll(peerListeners);
        return all;
    }

    /// Returns the connections that were passed to a successor that failed to take over.
    List<HandedConnection> retainedConnections() {
        return retained;
    }

    GatewayHandoff departure() {
        return departure;
    }
}
