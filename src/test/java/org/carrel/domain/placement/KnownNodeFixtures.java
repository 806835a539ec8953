package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;

/// Creates [KnownNode] values for placement tests.
final class KnownNodeFixtures {
    static final long GIB = 1L << 30;
    static final Instant NOW = Instant.parse("2026-11-22T08:00:00Z");
    static final Instant LONG_AGO = NOW.minus(Duration.ofHours(1));
    static final AppId APP_ID = new AppId("desk");
    static final Resources DEMAND = new Resources(500, GIB);

    private KnownNodeFixtures() {}

    static KnownNode member(String name, int gib) {
        return new KnownNode(
                new NodeName(name),
                KnownNode.Reach.UP,
                LONG_AGO,
                false,
                Set.of(APP_ID),
                Map.of(),
                load(gib, 0),
                Optional.of(Set.of()));
    }

    /// Returns a node that runs no sessions.
    static KnownNode gateway(String name) {
        NodeLoad none = new NodeLoad(new Capacity(Resources.NONE, 0, 1), Resources.NONE, 0, 0, 0);
        return new KnownNode(
                new NodeName(name),
                KnownNode.Reach.UP,
                LONG_AGO,
                false,
                Set.of(),
                Map.of(),
                none,
                Optional.of(Set.of()));
    }

    /// Returns a member that has not reported its state yet.
    static KnownNode unreported(String name) {
        NodeLoad none = new NodeLoad(new Capacity(Resources.NONE, 0, 1), Resources.NONE, 0, 0, 0);
        return new KnownNode(
                new NodeName(name), KnownNode.Reach.UP, LONG_AGO, false, Set.of(), Map.of(), none, Optional.empty());
    }

    static NodeLoad load(int gib, int live) {
        return new NodeLoad(
                new Capacity(new Resources(64_000, gib * GIB), 1000, 2),
                new Resources(500 * live, live * GIB),
                live,
                0,
                0);
    }

    static KnownNode withReach(KnownNode of, KnownNode.Reach reach) {
        return new KnownNode(of.name(), reach, of.since(), of.draining(), of.apps(), of.labels(), of.load(), of.keys());
    }

    static KnownNode since(KnownNode of, Instant since) {
        return new KnownNode(of.name(), of.reach(), since, of.draining(), of.apps(), of.labels(), of.load(), of.keys());
    }

    static KnownNode draining(KnownNode of) {
        return new KnownNode(of.name(), of.reach(), of.since(), true, of.apps(), of.labels(), of.load(), of.keys());
    }

    static KnownNode withApps(KnownNode of, Set<AppId> apps) {
        return new KnownNode(of.name(), of.reach(), of.since(), of.draining(), apps, of.labels(), of.load(), of.keys());
    }

    static KnownNode withLabels(KnownNode of, Map<String, String> labels) {
        return new KnownNode(of.name(), of.reach(), of.since(), of.draining(), of.apps(), labels, of.load(), of.keys());
    }

    static KnownNode withSession(KnownNode of, SessionKey key) {
        return new KnownNode(
                of.name(),
                of.reach(),
                of.since(),
                of.draining(),
                of.apps(),
                of.labels(),
                of.load(),
                Optional.of(Set.of(key)));
    }

    static KnownNodes knownNodes(KnownNode... members) {
        return new KnownNodes(List.of(members));
    }

    static SessionKey key(String user) {
        return new SessionKey(new UserId(user), APP_ID, SessionKey.DEFAULT_NAME);
    }

    static NodeName name(String name) {
        return new NodeName(name);
    }
}
