package org.carrel.feature.fronts.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.model.BalancerEffect;
import org.carrel.feature.fronts.model.BalancerEvent;
import org.carrel.feature.fronts.model.BalancerState;

/// Simulates one TCP front from its start until it crashes. The real `BalancerState` makes all decisions.
final class SimulatedFront {
    /// The timeout for a connection attempt that gets no response.
    private static final long CONNECT_TIMEOUT = 5_000_000;
    /// The time between a replica accepting a connection and sending its protocol greeting.
    static final long GREETING_DELAY = 2_000;

    /// @param work the duration of the connection, in microseconds
    /// @param hangsUp how long the client waits for a replica before disconnecting, or 0 for no limit
    record Client(long number, long came, long work, long hangsUp) {}

    /// A connection from one client to one replica. Connections are compared by identity.
    static final class Connection {
        final Client client;
        final SimulatedReplica replica;
        /// Whether the TCP front has learned the result of the connection attempt.
        boolean answered;

        Connection(Client client, SimulatedReplica replica) {
            this.client = client;
            this.replica = replica;
        }
    }

    record Subscription(SimulatedFront front, SimulatedReplica replica, long number) {}

    final int number;
    private final FrontSimulation world;
    private final BalancerState balancerState;
    private final FrontRules rules;
    /// The clients that have been neither connected nor rejected. The simulation uses this map to check
    /// `BalancerState`.
    private final Map<Long, Client> unassigned = new HashMap<>();
    /// The clients that are waiting for a replica and have no connection attempt in progress.
    private final TreeMap<Long, Client> queue = new TreeMap<>();
    private final Map<SessionId, Subscription> subscriptions = new HashMap<>();
    private final Set<Connection> open = new LinkedHashSet<>();
    private long nextSubscriptionId;
    private long knownVersion;
    boolean alive = true;

    SimulatedFront(FrontSimulation world, int number, long seed) {
        this.world = world;
        this.number = number;
        this.rules = new FrontRules(
                FrontRules.DEFAULT_PORT,
                List.of(),
                world.scenario.seats(),
                world.scenario.waiting(),
                Duration.ofNanos(world.scenario.timeout() * 1000),
                Optional.empty(),
                Optional.empty());
        this.balancerState = new BalancerState(rules, seed);
        world.scheduler.scheduleAfter(100_000, this::tick);
    }

    private void tick() {
        if (!alive) return;
        dispatch(new BalancerEvent.Tick(), Optional.empty());
        world.scheduler.scheduleAfter(100_000, this::tick);
    }

    /// @param version the version of the replica list; older versions are ignored
    void updateReplicas(long version, Set<SessionId> available) {
        if (!alive || version < knownVersion) return;
        knownVersion = version;
        dispatch(new BalancerEvent.ReplicasChanged(available), Optional.empty());
    }

    void came(Client client) {
        if (!alive) return;
        unassigned.put(client.number(), client);
        dispatch(new BalancerEvent.ClientArrived(client.number()), Optional.of(client));
        if (client.hangsUp() > 0) world.scheduler.scheduleAfter(client.hangsUp(), () -> hangUp(client));
    }

    boolean isBusy() {
        return !unassigned.isEmpty() || !open.isEmpty();
    }

    /// Returns the arrival time of the client that has waited longest.
    long waitsSince() {
        return queue.isEmpty() ? Long.MAX_VALUE : queue.firstEntry().getValue().came();
    }

    void die() {
        alive = false;
        for (Connection connection : open) world.sendReliably(() -> connection.replica.leave(connection));
        for (Subscription subscription : subscriptions.values())
            world.sendReliably(() -> subscription.replica().limiter.unsubscribe(subscription));
    }

    /// Passes the event to `BalancerState` and executes the resulting effects.
    /// @param about the client to add to the queue, if any. An effect may route or reject this client immediately
    private void dispatch(BalancerEvent event, Optional<Client> about) {
        world.note(number, event);
        List<BalancerEffect> effects = balancerState.on(event, Instant.EPOCH.plusNanos(world.scheduler.now() * 1000));
        about.ifPresent(client -> queue.put(client.number(), client));
        for (BalancerEffect effect : effects) {
            world.note(number, effect);
            switch (effect) {
                case BalancerEffect.Connect(var client, var replica) ->
                    connect(dequeue(client), world.replica(replica));
                case BalancerEffect.Reject(var client) -> reject(dequeue(client));
                case BalancerEffect.Subscribe(var replica, var waited) -> subscribe(world.replica(replica), waited);
                case BalancerEffect.Unsubscribe(var replica) -> unsubscribe(replica);
            }
        }
    }

    private Client dequeue(long number) {
        Client client = queue.remove(number);
        if (client == null)
            throw new InvariantViolation(
                    "lost", "the TCP listener routed client " + number + ", although that client was not in its queue");
        return client;
    }

    // ---- Connections

    private void connect(Client client, SimulatedReplica replica) {
        if (!queue.isEmpty() && queue.firstKey() < client.number())
            throw new InvariantViolation(
                    "P15",
                    "TCP listener " + number + " routed client " + client.number()
                            + " to a replica while the earlier client " + queue.firstKey() + " was still waiting");
        Connection connection = new Connection(client, replica);
        open.add(connection);
        world.scheduler.scheduleAfter(CONNECT_TIMEOUT, () -> {
            if (!connection.answered) refused(connection, false);
        });
        world.send(replica, () -> {
            if (!alive || !open.contains(connection)) return;
            if (replica.enter(connection))
                world.scheduler.scheduleAfter(GREETING_DELAY, () -> world.send(replica, () -> onConnected(connection)));
            else world.send(replica, () -> refused(connection, true));
        });
    }

    private void onConnected(Connection connection) {
        if (!alive || !open.contains(connection)) return;
        connection.answered = true;
        Client client = connection.client;
        if (unassigned.remove(client.number()) == null) {
            // The client has disconnected meanwhile.
            closed(connection);
            return;
        }
        world.served(client);
        dispatch(new BalancerEvent.Connected(client.number()), Optional.empty());
        world.scheduler.scheduleAfter(client.work(), () -> closed(connection));
    }

    private void refused(Connection connection, boolean full) {
        if (!alive || !open.remove(connection)) return;
        // The replica may have accepted the connection, so notify it of the close.
        if (!full) world.sendReliably(() -> connection.replica.leave(connection));
        connection.answered = true;
        Client client = connection.client;
        dispatch(
                new BalancerEvent.Refused(client.number(), connection.replica.id, full),
                Optional.ofNullable(unassigned.get(client.number())));
    }

    /// Handles a connection that either end has closed.
    void closed(Connection connection) {
        if (!connection.answered) {
            refused(connection, false);
            return;
        }
        if (!alive || !open.remove(connection)) return;
        world.sendReliably(() -> connection.replica.leave(connection));
        dispatch(new BalancerEvent.ConnectionClosed(connection.replica.id), Optional.empty());
    }

    private void hangUp(Client client) {
        if (!alive || unassigned.remove(client.number()) == null) return;
        queue.remove(client.number());
        dispatch(new BalancerEvent.ClientDisconnected(client.number()), Optional.empty());
    }

    private void reject(Client client) {
        unassigned.remove(client.number());
        long waited = world.scheduler.now() - client.came();
        if (waited < world.scenario.timeout() && queue.size() < rules.waiting())
            throw new InvariantViolation(
                    "lost",
                    "client " + client.number() + " was rejected after waiting " + waited / 1e6
                            + " seconds, although its timeout had not expired");
    }

    // ---- Capacity subscriptions

    private void subscribe(SimulatedReplica replica, Duration waited) {
        Subscription subscription = new Subscription(this, replica, nextSubscriptionId++);
        subscriptions.put(replica.id, subscription);
        world.scheduler.scheduleAfter(
                BalancerState.RESUBSCRIBE_INTERVAL.toNanos() / 1000, () -> onNotified(subscription));
        world.send(replica, () -> {
            if (!isSubscribed(subscription)) return;
            Instant since =
                    Instant.EPOCH.plusNanos(world.scheduler.now() * 1000).minus(waited);
            replica.limiter.subscribe(subscription, since, world.scenario.seats());
            replica.notifyNextWaiter();
        });
    }

    private boolean isSubscribed(Subscription subscription) {
        return alive && subscription.equals(subscriptions.get(subscription.replica().id));
    }

    void onNotified(Subscription subscription) {
        if (!isSubscribed(subscription)) return;
        unsubscribe(subscription.replica().id);
        dispatch(new BalancerEvent.CapacityAvailable(subscription.replica().id), Optional.empty());
    }

    private void unsubscribe(SessionId replica) {
        Subscription subscription = subscriptions.remove(replica);
        if (subscription != null)
            world.sendReliably(() -> subscription.replica().limiter.unsubscribe(subscription));
    }

    /// Checks that no clients or subscriptions remain at the end of the simulation.
    void checkFinalState() {
        if (!alive) return;
        if (!unassigned.isEmpty())
            throw new InvariantViolation(
                    "lost",
                    "TCP listener " + number + " neither served nor rejected these clients: " + unassigned.keySet());
        if (balancerState.waiting() > 0 || !subscriptions.isEmpty())
            throw new InvariantViolation(
                    "rest",
                    "TCP listener " + number + " still has waiting clients or unanswered"
                            + " connection requests at the end of the simulation: " + balancerState.waiting() + ", "
                            + subscriptions);
    }
}
