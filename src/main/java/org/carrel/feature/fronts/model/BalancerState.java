package org.carrel.feature.fronts.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.placement.StableHash;
import org.carrel.domain.session.SessionId;

/// Assigns the clients of one TCP front to the replicas of a service, and queues clients while all replicas are full.
///
/// While the queue is empty, a client gets the replica that has the fewest connections from this front. Only the
/// `ConnectionLimiter` on the replica's node knows the connections of other fronts, so the replica may refuse. The
/// balancer then tries another replica, and queues the client after a few attempts. While clients are queued, the front
/// asks every accepting replica to report free capacity, which goes to the first client in the queue.
///
/// ```
/// ClientArrived -> Connect -> Connected .. ConnectionClosed    (empty queue)
///                    +-> Refused -> Connect (another replica)
///                          +-> queued -> CapacityAvailable -> Connect -> Connected
///                                ^------------ Refused ----------+    (keeps its position)
/// ```
/// Invariants: a client is either queued or connecting to one replica, never both. Clients are served in order of
/// arrival. This front never exceeds a replica's connection limit.
///
/// Unlike the other state machines, this class is mutable, because thousands of clients can arrive per second while
/// thousands are queued. It is still deterministic: the same events at the same times produce the same effects.
public final class BalancerState {
    /// The number of replicas to try before a client is queued. Connecting immediately is cheaper than queuing.
    static final int MAX_ATTEMPTS = 3;
    /// How often a TCP front asks a full replica again to report free capacity. A lost report delays clients by at
    /// most this interval.
    public static final Duration RESUBSCRIBE_INTERVAL = Duration.ofSeconds(2);
    /// How long an unreachable replica is skipped.
    static final Duration UNREACHABLE_BACKOFF = Duration.ofSeconds(1);

    private static final class Replica {
        final SessionId id;
        boolean accepting;
        /// The number of connections from this TCP front to the replica, including connections that are being
        /// opened.
        int connections;
        /// The sequence number of the last assignment to this replica. Among equally loaded replicas, the least
        /// recently used is selected.
        long lastAssignment;
        Instant retryAt = Instant.MIN;
        boolean isSubscribed;

        Replica(SessionId id, long lastAssignment) {
            this.id = id;
            this.lastAssignment = lastAssignment;
        }
    }

    /// A client's pending attempt to connect to a replica.
    /// @param tried the current replica and the replicas that have already refused the client
    /// @param wasQueued whether the client came from the queue. If refused, such a client returns to its position
    ///     there
    private record Attempt(Instant since, Set<SessionId> tried, boolean wasQueued) {}

    private final FrontRules rules;
    private final long seed;
    private final Map<SessionId, Replica> replicas = new LinkedHashMap<>();
    private final Map<Long, Attempt> attempts = new HashMap<>();
    /// Maps each queued client to its arrival time.
    private final NavigableMap<Long, Instant> queue = new TreeMap<>();
    private long assignmentCount;
    private int subscriptionCount;

    /// @param seed a value that differs for each TCP front, so that the fronts do not all send their first client
    ///     to the same replica
    public BalancerState(FrontRules rules, long seed) {
        this.rules = rules;
        this.seed = seed;
    }

    public int waiting() {
        return queue.size();
    }

    public List<BalancerEffect> on(BalancerEvent event, Instant now) {
        List<BalancerEffect> effects = new ArrayList<>(2);
        switch (event) {
            case BalancerEvent.ReplicasChanged(var accepting) -> updateReplicas(accepting);
            case BalancerEvent.ClientArrived(var client) ->
                assign(client, new Attempt(now, Set.of(), false), now, effects);
            case BalancerEvent.Connected(var client) -> attempts.remove(client);
            case BalancerEvent.Refused refused -> onRefused(refused, now, effects);
            case BalancerEvent.ConnectionClosed(var replica) -> {
                onConnectionClosed(replica);
                serveNext(replica, now, effects);
            }
            case BalancerEvent.ClientDisconnected(var client) -> {
                attempts.remove(client);
                queue.remove(client);
            }
            case BalancerEvent.CapacityAvailable(var replica) -> {
                Replica at = replicas.get(replica);
                if (at != null && at.isSubscribed) {
                    at.isSubscribed = false;
                    subscriptionCount--;
                }
                serveNext(replica, now, effects);
            }
            case BalancerEvent.Tick() -> rejectExpired(now, effects);
        }
        if (!queue.isEmpty() || subscriptionCount > 0) updateSubscriptions(now, effects);
        return effects;
    }

    private void updateReplicas(Set<SessionId> accepting) {
        // Sort the replicas, because the iteration order of a set differs between JVM runs.
        accepting.stream()
                .sorted(Comparator.comparing(SessionId::value))
                .forEach(id -> replicas.computeIfAbsent(
                        id, it -> new Replica(it, Long.MIN_VALUE | StableHash.of(List.of(it.value())) ^ seed)));
        for (Replica replica : replicas.values()) replica.accepting = accepting.contains(replica.id);
        replicas.values().removeIf(replica -> !replica.accepting && replica.connections == 0 && !replica.isSubscribed);
    }

    /// Selects a replica for a client that is not in the queue. If there is none, queues or rejects the client.
    private void assign(long client, Attempt before, Instant now, List<BalancerEffect> effects) {
        Optional<Replica> best = queue.isEmpty() && before.tried().size() < MAX_ATTEMPTS
                ? replicas.values().stream()
                        .filter(replica ->
                                hasCapacity(replica, now) && !before.tried().contains(replica.id))
                        .min(Comparator.comparingInt((Replica replica) -> replica.connections)
                                .thenComparingLong(replica -> replica.lastAssignment))
                : Optional.empty();
        if (best.isPresent()) connect(client, best.get(), before, effects);
        else if (queue.size() < rules.waiting()) queue.put(client, before.since());
        else effects.add(new BalancerEffect.Reject(client));
    }

    /// Returns whether the replica appears able to accept another connection. Connections from other gateways are
    /// not counted.
    private boolean hasCapacity(Replica replica, Instant now) {
        return replica.accepting && !now.isBefore(replica.retryAt) && replica.connections < rules.connections();
    }

    private void connect(long client, Replica replica, Attempt before, List<BalancerEffect> effects) {
        Set<SessionId> tried = new HashSet<>(before.tried());
        tried.add(replica.id);
        attempts.put(client, new Attempt(before.since(), tried, before.wasQueued()));
        replica.connections++;
        replica.lastAssignment = assignmentCount++;
        effects.add(new BalancerEffect.Connect(client, replica.id));
    }

    private void onRefused(BalancerEvent.Refused refused, Instant now, List<BalancerEffect> effects) {
        onConnectionClosed(refused.replica());
        Replica replica = replicas.get(refused.replica());
        if (replica != null && !refused.full()) replica.retryAt = now.plus(UNREACHABLE_BACKOFF);
        Attempt before = attempts.remove(refused.client());
        if (before == null) return;
        if (before.wasQueued()) queue.put(refused.client(), before.since());
        else assign(refused.client(), before, now, effects);
    }

    private void onConnectionClosed(SessionId id) {
        Replica replica = replicas.get(id);
        if (replica != null && replica.connections > 0) replica.connections--;
    }

    /// Connects the first client in the queue to the given replica, if the replica has capacity.
    private void serveNext(SessionId id, Instant now, List<BalancerEffect> effects) {
        Replica replica = replicas.get(id);
        if (replica == null || !hasCapacity(replica, now) || queue.isEmpty()) return;
        Map.Entry<Long, Instant> first = queue.pollFirstEntry();
        connect(first.getKey(), replica, new Attempt(first.getValue(), Set.of(), true), effects);
    }

    private void rejectExpired(Instant now, List<BalancerEffect> effects) {
        while (!queue.isEmpty() && now.isAfter(queue.firstEntry().getValue().plus(rules.queueTimeout())))
            effects.add(new BalancerEffect.Reject(queue.pollFirstEntry().getKey()));
    }

    /// Updates which replicas are asked to report free capacity. While clients are queued, these are the replicas
    /// that may be full only because of other gateways' connections. All other subscriptions are canceled.
    private void updateSubscriptions(Instant now, List<BalancerEffect> effects) {
        for (Replica replica : replicas.values()) {
            boolean wanted = !queue.isEmpty() && hasCapacity(replica, now);
            if (wanted == replica.isSubscribed) continue;
            replica.isSubscribed = wanted;
            subscriptionCount += wanted ? 1 : -1;
            effects.add(
                    wanted
                            ? new BalancerEffect.Subscribe(
                                    replica.id,
                                    Duration.between(queue.firstEntry().getValue(), now))
                            : new BalancerEffect.Unsubscribe(replica.id));
        }
    }
}
