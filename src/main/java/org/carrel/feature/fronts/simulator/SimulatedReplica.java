package org.carrel.feature.fronts.simulator;

import java.util.LinkedHashSet;
import java.util.Set;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.domain.node.ConnectionLimiter;
import org.carrel.domain.session.SessionId;

/// A simulated service replica with its connection limiter.
final class SimulatedReplica {
    final SessionId id;
    final int number;
    final ConnectionLimiter<SimulatedFront.Subscription> limiter = new ConnectionLimiter<>();
    /// The connections that are actually open. The simulation uses this set to check the `ConnectionLimiter`.
    final Set<SimulatedFront.Connection> connections = new LinkedHashSet<>();
    private final FrontSimulation world;
    boolean alive = true;
    boolean drained;
    boolean unreachable;
    /// The time since which the replica has had free capacity.
    long freeSince;

    SimulatedReplica(FrontSimulation world, int number, SessionId id) {
        this.world = world;
        this.number = number;
        this.id = id;
        this.freeSince = world.scheduler.now();
    }

    boolean isReachable() {
        return alive && !unreachable;
    }

    /// @return whether the connection was accepted
    boolean enter(SimulatedFront.Connection connection) {
        int seats = world.scenario.seats();
        if (!limiter.tryAcquire(seats)) return false;
        connections.add(connection);
        if (connections.size() > seats)
            throw new InvariantViolation(
                    "P12",
                    "replica " + number + " allows at most " + seats
                            + " connections, but the number of connected clients is " + connections.size());
        if (connections.size() == seats) freeSince = Long.MAX_VALUE;
        return true;
    }

    void leave(SimulatedFront.Connection connection) {
        if (!alive || !connections.remove(connection)) return;
        if (freeSince == Long.MAX_VALUE) freeSince = world.scheduler.now();
        limiter.release();
        notifyNextWaiter();
    }

    /// Tells the next waiting TCP front that this replica has free capacity, as `ConnectionLimiters` does in
    /// production.
    void notifyNextWaiter() {
        limiter.pollSubscriber().ifPresent(subscription -> {
            world.send(this, () -> subscription.front().onNotified(subscription));
            world.scheduler.scheduleAfter(ConnectionLimiter.NOTIFY_NEXT_DELAY.toNanos() / 1000, this::notifyNextWaiter);
        });
    }
}
