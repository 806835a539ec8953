package org.carrel.gateway;

import org.carrel.gateway.support.GatewayFixture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/// Runs the tests of [WebSocketTest] with the sessions on another node, which must make no difference.
class RemoteWebSocketTest extends WebSocketTest {
    @BeforeAll
    static void useRemoteSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.PEER_PORT);
    }

    @AfterAll
    static void useLocalSessions() {
        GatewayFixture.setSessionLocation(GatewayFixture.SessionLocation.LOCAL);
    }
}
