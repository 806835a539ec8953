package org.carrel.feature.homes.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Values for the tests of moves. Only the number of sessions limits these nodes.
final class MoveFixtures {
    static final NodeName N1 = new NodeName("n1");
    static final NodeName N2 = new NodeName("n2");
    static final NodeName N3 = new NodeName("n3");
    static final UserId ADA = new UserId("ada");
    static final AppId EDITOR = new AppId("editor");
    static final Resources CHARGE = new Resources(100, 1L << 20);
    static final Duration WAIT = Duration.ofMinutes(5);

    private MoveFixtures() {}

    static SessionKey key(Owner user) {
        return new SessionKey(user, EDITOR, SessionKey.DEFAULT_NAME);
    }

    static PlacementRequest placement(Owner user, NodeName home) {
        return PlacementRequest.of(key(user), CHARGE).with(new HomeLocation.Local(Optional.of(home)));
    }

    static NodeLoad load(int slots, int sessions) {
        Capacity capacity = new Capacity(new Resources(64_000, 64L << 30), slots, 1);
        Resources committed = new Resources(sessions * CHARGE.cpuMillis(), sessions * CHARGE.memoryBytes());
        return new NodeLoad(capacity, committed, sessions, 0, 0);
    }

    static KnownNode node(NodeName name, NodeLoad load, Set<SessionKey> keys) {
        return new KnownNode(
                name, KnownNode.Reach.UP, Instant.EPOCH, false, Set.of(EDITOR), Map.of(), load, Optional.of(keys));
    }
}
