package org.carrel.support;

import org.carrel.main.Features;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.health.SettingsMismatchAlerts;
import org.carrel.server.users.GatewayUsers;

/// The calls between nodes of a Carrel that has all features.
public final class FullProtocol {
    public static final NodeProtocol PROTOCOL = new NodeProtocol();

    static {
        SettingsMismatchAlerts.addTo(PROTOCOL);
        GatewayUsers.addTo(PROTOCOL);
        Features.ALL.forEach(feature -> feature.addCalls(PROTOCOL));
    }

    private FullProtocol() {}
}
