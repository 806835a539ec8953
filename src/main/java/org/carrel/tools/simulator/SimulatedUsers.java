package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.simulation.StatelessRandom;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// Simulates users who request sessions, click twice, cancel, close the page, and retry after a gateway crashes.
final class SimulatedUsers {
    private final ClusterSimulation world;
    /// For each session key, when the user last chose to stop waiting for an unreachable node and start the session
    /// elsewhere. The times are on the simulator's clock.
    final Map<SessionKey, Long> elsewhere = new LinkedHashMap<>();
    /// The time of each cancellation, by request ID.
    final Map<String, Long> cancelled = new LinkedHashMap<>();
    final Set<String> left = new HashSet<>();
    /// The IDs of the requests that received each session.
    final Map<SessionId, Set<String>> given = new LinkedHashMap<>();

    /// Where and when a request got its session.
    record Placed(int machine, long at) {}

    private final Map<String, Long> queuedAt = new LinkedHashMap<>();
    private final Map<String, Placed> placed = new LinkedHashMap<>();

    SimulatedUsers(ClusterSimulation world) {
        this.world = world;
    }

    /// Returns when the request was first queued, recording the current time on the first call.
    long queuedSince(String requestId) {
        return queuedAt.computeIfAbsent(requestId, key -> world.scheduler.now());
    }

    Placed placed(String requestId) {
        Placed found = placed.get(requestId);
        if (found == null) throw new IllegalStateException("request " + requestId + " was never placed");
        return found;
    }

    void cancel(String requestId) {
        boolean any = false;
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : clicksOf(gateway))
                if (click.input.requestId().equals(requestId) && click.isOpen()) {
                    any = true;
                    gateway.process.receive(() -> click.on(new PlacementEvent.Cancel()));
                }
        if (any) {
            cancelled.put(requestId, world.scheduler.now());
            world.invariants.cancelled(requestId);
        }
    }

    void elsewhere(String requestId) {
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : clicksOf(gateway))
                if (click.input.requestId().equals(requestId)
                        && click.isOpen()
                        && click.stage() instanceof PlacementStage.HolderUnresponsive) {
                    elsewhere.put(click.wanted().key(), world.scheduler.now());
                    gateway.process.receive(() -> click.on(new PlacementEvent.StartElsewhere()));
                }
    }

    void leave(String requestId) {
        left.add(requestId);
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : clicksOf(gateway))
                if (click.input.requestId().equals(requestId)) click.leave();
    }

    void onFinished(SimulatedStartRequest click, PlacementOutcome placementOutcome) {
        if (!(placementOutcome instanceof PlacementOutcome.Placed(var node, var session, var isNew))) return;
        given.computeIfAbsent(session.id(), id -> new HashSet<>()).add(click.input.requestId());
        world.invariants.placed(click, session);
        placed.putIfAbsent(click.input.requestId(), new Placed(world.numberOf(node), world.scheduler.now()));
        if (world.scenario.setup().lasting() || world.randomFor(session, 30, 4) > 0) return;
        // Some users stop their session after a while.
        SimulatedAgent agent = world.agents.get(world.numberOf(node));
        world.scheduler.scheduleAfter(
                1_000_000 + world.randomFor(session, 31, 20_000_000),
                () -> agent.process.receive(
                        () -> agent.submit(new NodeEvent.Stop(session.id(), new End.Stopped("its user")))));
    }

    /// Resends a request from a crashed gateway to the next gateway.
    void retryAfterCrash(SimulatedStartRequest click) {
        ClusterInput.Start input = click.input;
        if (!click.isOpen() || left.contains(input.requestId()) || cancelled.containsKey(input.requestId())) return;
        int other = (input.gateway() + 1) % world.gateways.size();
        long wait = 200_000 + StatelessRandom.draw(world.scenario.seed(), input.user(), input.at(), 3, 2_000_000);
        world.scheduler.scheduleAfter(wait, () -> {
            if (left.contains(input.requestId()) || cancelled.containsKey(input.requestId())) return;
            world.gateways
                    .get(other)
                    .startRequest(new ClusterInput.Start(
                            input.at(), input.user(), input.app(), other, input.requestId(), input.chosen()));
        });
    }

    private static List<SimulatedStartRequest> clicksOf(SimulatedGateway gateway) {
        List<SimulatedStartRequest> clicks = new ArrayList<>();
        gateway.clicks().forEach(clicks::add);
        return clicks;
    }
}
