package org.carrel.gateway.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.Views;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.peer.transport.PeerWebSocketEndpoint;
import org.carrel.session.access.Admission;

/// Runs the peer server of a simulated remote node on the loopback interface.
record RemoteNodeFixture(ClusterTrust trust, PeerServer peerServer, PeerWebSocketEndpoint web) {
    static RemoteNodeFixture open(Admission admission, Views views) throws IOException {
        Path temp = Files.createTempDirectory("far");
        ClusterKey.create(
                temp.resolve("key"),
                new ClusterName("lab"),
                InstantSource.system().instant());
        ClusterTrust trust = ClusterTrust.open(
                temp.resolve("key"), temp.resolve("node"), Set.of(Role.AGENT, Role.GATEWAY), InstantSource.system());
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        PeerCallRegistry none = _ -> Optional.empty();
        PeerServer peerServer = new PeerServer(
                any, PeerServerLimits.DEFAULT, trust, admission, views, none, Optional.empty(), OptionalInt.empty());
        return new RemoteNodeFixture(trust, peerServer, new PeerWebSocketEndpoint(peerServer));
    }

    /// Returns the URL for peer connections over WebSocket.
    /// @param listener the address of a gateway that forwards to this peer server
    PeerUrl webAddress(InetSocketAddress listener) {
        return PeerUrl.of("ws://127.0.0.1:" + listener.getPort() + PeerWebSocketEndpoint.PATH);
    }

    InetSocketAddress address() {
        return peerServer.address();
    }

    void close() {
        web.close();
        peerServer.close();
        trust.close();
    }
}
