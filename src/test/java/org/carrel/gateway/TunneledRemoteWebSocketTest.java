package org.carrel.gateway;

import org.carrel.gateway.support.GatewayFixture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/// Runs the tests of [WebSocketTest] with the sessions on another node, which accepts peer connections at a path of its
/// public listener.
class TunneledRemoteWebSocketTest extends WebSocketTest {
    @BeforeAll
    static void useRemoteSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.PEER_WEBSOCKET);
    }

    @AfterAll
    static void useLocalSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.LOCAL);
    }
}
