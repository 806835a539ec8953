package org.carrel.tools.simulator;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;

/// Checks that queued requests do not wait while capacity is free (P16), and are served in order (P15).
final class QueueInvariants {
    private static final long HEAD_START = 1_500_000;
    private static final long SERVED_WITHIN = 1_500_000;

    /// Records that a queued request was overtaken: the request `by` joined the queue later, but was served first.
    private record Overtaken(long at, String by) {}

    private final ClusterSimulation world;
    private final Map<String, Long> freeSince = new LinkedHashMap<>();
    private final Map<SimulatedStartRequest, Overtaken> overtaken = new LinkedHashMap<>();
    private final Map<SessionKey, Long> lastStarted = new LinkedHashMap<>();
    private final Map<SimulatedStartRequest, Long> waiting = new LinkedHashMap<>();

    QueueInvariants(ClusterSimulation world) {
        this.world = world;
    }

    void onSessionStarted(SessionKey key) {
        lastStarted.put(key, world.scheduler.now());
    }

    void reset() {
        freeSince.clear();
        overtaken.clear();
        waiting.clear();
    }

    void check(long limit) {
        Set<String> withCapacity = new HashSet<>();
        Map<SimulatedStartRequest, Long> now = new LinkedHashMap<>();
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : gateway.clicks()) {
                if (!(click.stage() instanceof PlacementStage.Queued)) continue;
                now.put(click, click.queuedSince);
                for (SimulatedAgent agent : world.agents)
                    if (hasCapacity(agent, click.wanted())) withCapacity.add(click.placementId + " " + agent.host.name);
            }
        checkUnusedCapacity(withCapacity, limit);
        checkOrder(now);
        waiting.clear();
        waiting.putAll(now);
    }

    private void checkUnusedCapacity(Set<String> withCapacity, long limit) {
        freeSince.keySet().retainAll(withCapacity);
        for (String pair : withCapacity) {
            long since = freeSince.computeIfAbsent(pair, key -> world.scheduler.now());
            if (world.scheduler.now() - since > limit)
                ClusterInvariants.fail(
                        "P16",
                        pair + ": the request is still waiting, although the node has had free capacity for "
                                + (world.scheduler.now() - since) / 1e6 + " seconds");
        }
    }

    private boolean hasCapacity(SimulatedAgent agent, PlacementRequest wanted) {
        SimulatedHost host = agent.host;
        if (!host.present
                || agent.state().draining()
                || !host.apps.contains(wanted.key().app())) return false;
        if (wanted.chosen().filter(node -> !node.equals(host.name)).isPresent()) return false;
        if (wanted.home() instanceof HomeLocation.Local(var home, var _)
                && home.filter(node -> !node.equals(host.name)).isPresent()) return false;
        long memory = wanted.demand().memoryBytes();
        int live = 0;
        for (Session session : agent.state().sessions())
            if (session.state().isLive()) {
                live++;
                memory += session.demand().memoryBytes();
            }
        return live < host.spec.slots() && memory <= host.spec.gib() * SimulatedHost.GIB;
    }

    /// Checks that equivalent requests are served in queue order. If a much newer request overtakes an older one,
    /// the older request must be served soon afterward.
    private void checkOrder(Map<SimulatedStartRequest, Long> now) {
        for (Map.Entry<SimulatedStartRequest, Long> served : waiting.entrySet()) {
            if (now.containsKey(served.getKey()) || !served.getKey().startedNewSession()) continue;
            for (Map.Entry<SimulatedStartRequest, Long> other : now.entrySet())
                if (isSame(other.getKey().wanted(), served.getKey().wanted())
                        && unservedSince(other) + HEAD_START < firstWaited(served.getKey()))
                    overtaken.putIfAbsent(
                            other.getKey(), new Overtaken(world.scheduler.now(), served.getKey().placementId));
        }
        for (Iterator<Map.Entry<SimulatedStartRequest, Overtaken>> all =
                        overtaken.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<SimulatedStartRequest, Overtaken> entry = all.next();
            if (!now.containsKey(entry.getKey())) all.remove();
            else if (world.scheduler.now() - entry.getValue().at() > SERVED_WITHIN)
                ClusterInvariants.fail(
                        "P15",
                        entry.getKey().placementId + " was overtaken in the queue by "
                                + entry.getValue().by() + " after waiting "
                                + (entry.getValue().at() - entry.getKey().queuedSince) / 1e6 + " seconds");
        }
    }

    /// Returns when the request's current wait began. When a session starts, all requests for the same session key
    /// count as served, and their wait begins again. This applies even to a session that ends immediately.
    private long unservedSince(Map.Entry<SimulatedStartRequest, Long> waits) {
        return Math.max(
                waits.getValue(),
                lastStarted.getOrDefault(waits.getKey().wanted().key(), 0L));
    }

    /// Returns when the request was first queued at any gateway. A request that moves to a second gateway keeps its
    /// position in the queue.
    private long firstWaited(SimulatedStartRequest click) {
        return world.users.queuedSince(click.input.requestId());
    }

    private static boolean isSame(PlacementRequest one, PlacementRequest other) {
        return one.key().app().equals(other.key().app())
                && one.home().equals(other.home())
                && one.chosen().isEmpty()
                && other.chosen().isEmpty();
    }
}
