package org.carrel.feature.fronts.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.base.simulation.Simulation;
import org.carrel.domain.session.SessionId;

/// Simulates TCP fronts and service replicas on one thread, using the real `BalancerState` and `ConnectionLimiter`. The
/// simulation checks these invariants:
///
/// | Rule | Invariant |
/// |---|---|
/// | P12 | A replica never exceeds its connection limit. |
/// | P15 | Each TCP front routes its clients in order of arrival. |
/// | P16 | No client waits long while a replica has free capacity. |
/// | lost | Every client is served, or is rejected because of a timeout or a full queue. |
/// | rest | No connections or capacity subscriptions remain at the end. |
final class FrontSimulation extends Simulation {
    private static final long SECOND = 1_000_000;
    private static final long CHECK_INTERVAL = 20_000;
    /// The maximum time that the TCP fronts need to learn of a fault.
    private static final long SETTLE_TIME = 7 * SECOND;
    /// How long capacity may stay unused while a client is waiting.
    private static final long MAX_UNUSED_TIME = 150_000;

    final FrontScenario scenario;
    private final SplittableRandom random;
    private final List<SimulatedFront> fronts = new ArrayList<>();
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private final Map<SessionId, SimulatedReplica> byId = new HashMap<>();
    private final List<SimulatedFront.Client> clients = new ArrayList<>();
    private final List<Long> waits = new ArrayList<>();
    private long lastFaultAt = -SETTLE_TIME;
    private long remainingClients;
    private long end = Long.MAX_VALUE;
    private long nextVersion;

    FrontSimulation(FrontScenario scenario) {
        this.scenario = scenario;
        this.random = new SplittableRandom(scenario.seed());
    }

    @Override
    public void run() {
        for (int i = 0; i < scenario.replicas(); i++) replicas.add(replica(i));
        for (int i = 0; i < scenario.fronts(); i++) fronts.add(new SimulatedFront(this, i, random.nextLong()));
        publishReplicas();
        for (FrontScenario.Fault fault : scenario.faults()) scheduler.scheduleAt(fault.at(), () -> inject(fault));
        remainingClients = scenario.clients();
        SplittableRandom crowd = new SplittableRandom(scenario.seed() + 1);
        scheduler.scheduleAt(SECOND / 10, () -> addClient(crowd));
        scheduler.scheduleAfter(CHECK_INTERVAL, this::checkInvariants);
        runUntil(() -> end);
        checkFinalState();
    }

    /// Returns each served client's waiting time, in microseconds.
    List<Long> waits() {
        return waits;
    }

    private void addClient(SplittableRandom crowd) {
        if (remainingClients == 0) return;
        remainingClients--;
        double pause = scenario.meanDuration() / (scenario.replicas() * scenario.seats() * scenario.load());
        SimulatedFront front = fronts.get(crowd.nextInt(fronts.size()));
        long work = exponential(crowd, scenario.meanDuration());
        long hangsUp = crowd.nextInt(100) < scenario.disconnectPercent() ? 1 + crowd.nextLong(3 * SECOND) : 0;
        // Client numbers increase in order of arrival.
        SimulatedFront.Client client =
                new SimulatedFront.Client(scenario.clients() - remainingClients, scheduler.now(), work, hangsUp);
        clients.add(client);
        front.came(client);
        scheduler.scheduleAfter(exponential(crowd, pause), () -> addClient(crowd));
    }

    /// Returns all clients in order of arrival.
    List<SimulatedFront.Client> clients() {
        return clients;
    }

    static long exponential(SplittableRandom random, double mean) {
        return (long) (-mean * Math.log(1 - random.nextDouble()));
    }

    private SimulatedReplica replica(int number) {
        StringBuilder id = new StringBuilder();
        for (int i = 0; i < 16; i++) id.append((char) ('a' + random.nextInt(26)));
        SimulatedReplica replica = new SimulatedReplica(this, number, new SessionId(id.toString()));
        byId.put(replica.id, replica);
        return replica;
    }

    SimulatedReplica replica(SessionId id) {
        SimulatedReplica replica = byId.get(id);
        if (replica == null)
            throw new InvariantViolation("lost", "a client was routed to replica " + id + ", which never existed");
        return replica;
    }

    void served(SimulatedFront.Client client) {
        waits.add(scheduler.now() - client.came());
    }

    void note(int front, Object what) {
        recordStep(what, front, () -> scheduler.now() / 1e6 + " front " + front + " " + what);
    }

    // ---- Messages

    /// Sends a message between a TCP front and a replica, in either direction. The message may be lost.
    void send(SimulatedReplica replica, Runnable arrival) {
        if (!replica.isReachable() || random.nextInt(1000) < scenario.loss()) return;
        sendReliably(arrival);
    }

    /// Sends a message that cannot be lost. Such a message models a closed connection, because the remote side
    /// always detects the close.
    void sendReliably(Runnable arrival) {
        scheduler.scheduleAfter(random.nextLong(50, scenario.maxLatency()), arrival);
    }

    /// Sends the list of available replicas to each TCP front, with a random delay for each.
    private void publishReplicas() {
        Set<SessionId> available = new HashSet<>();
        for (SimulatedReplica replica : replicas)
            if (replica.isReachable() && !replica.drained) available.add(replica.id);
        long version = nextVersion++;
        for (SimulatedFront front : fronts)
            scheduler.scheduleAfter(random.nextLong(SECOND / 20), () -> front.updateReplicas(version, available));
    }

    // ---- Faults

    private void inject(FrontScenario.Fault fault) {
        lastFaultAt = scheduler.now();
        note(-1, fault);
        int target = fault.target();
        SimulatedReplica replica = replicas.get(target % replicas.size());
        switch (fault.kind()) {
            case COPY_DIES -> {
                replica.alive = false;
                for (SimulatedFront.Connection connection : List.copyOf(replica.connections))
                    for (SimulatedFront front : fronts) sendReliably(() -> front.closed(connection));
                after(fault, () -> {
                    if (replicas.get(target) == replica) replicas.set(target, replica(target));
                });
            }
            case COPY_DRAINED -> {
                replica.drained = true;
                after(fault, () -> replica.drained = false);
            }
            case COPY_SILENT -> {
                replica.unreachable = true;
                after(fault, () -> replica.unreachable = false);
            }
            case FRONT_DIES -> {
                fronts.get(target).die();
                fronts.set(target, new SimulatedFront(this, target, random.nextLong()));
            }
        }
        publishReplicas();
    }

    private void after(FrontScenario.Fault fault, Runnable end) {
        scheduler.scheduleAfter(fault.time(), () -> {
            lastFaultAt = scheduler.now();
            end.run();
            publishReplicas();
        });
    }

    // ---- Invariants

    private void checkInvariants() {
        long now = scheduler.now();
        boolean isCalm = now - lastFaultAt > SETTLE_TIME && scenario.loss() == 0;
        for (SimulatedReplica replica : replicas)
            for (SimulatedFront front : fronts)
                if (isCalm && now - Math.max(replica.freeSince, front.waitsSince()) > MAX_UNUSED_TIME)
                    throw new InvariantViolation(
                            "P16",
                            "replica " + replica.number + " has had free capacity for "
                                    + (now - replica.freeSince) / 1e6
                                    + " seconds, but clients of TCP listener " + front.number
                                    + " have been waiting for " + (now - front.waitsSince()) / 1e6 + " seconds");
        if (remainingClients > 0 || now < SETTLE_TIME || fronts.stream().anyMatch(SimulatedFront::isBusy))
            scheduler.scheduleAfter(CHECK_INTERVAL, this::checkInvariants);
        else end = now + SETTLE_TIME;
    }

    private void checkFinalState() {
        fronts.forEach(SimulatedFront::checkFinalState);
        for (SimulatedReplica replica : replicas)
            if (replica.alive && !replica.limiter.isIdle())
                throw new InvariantViolation(
                        "rest",
                        "replica " + replica.number
                                + " is still busy at the end of the simulation: either it has open connections ("
                                + replica.limiter.connections() + "), or a TCP listener is still waiting for it");
    }
}
