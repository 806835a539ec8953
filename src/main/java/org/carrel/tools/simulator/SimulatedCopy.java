package org.carrel.tools.simulator;

import java.util.LinkedHashSet;
import java.util.Set;
import org.carrel.domain.node.ConnectionLimiter;
import org.carrel.domain.session.SessionId;

/// One copy of a service behind its gate.
final class SimulatedCopy {
    final SessionId id;
    final int number;
    final ConnectionLimiter<SimulatedFront.Word> gate = new ConnectionLimiter<>();
    /// those it serves: what the gate should know
    final Set<SimulatedFront.Connection> serves = new LinkedHashSet<>();
    private final FrontWorld world;
    boolean alive = true;
    boolean drained;
    boolean silent;
    /// since when there has been room
    long roomSince;

    SimulatedCopy(FrontWorld world, int number, SessionId id) {
        this.world = world;
        this.number = number;
        this.id = id;
        this.roomSince = world.agenda.now();
    }

    boolean isReached() {
        return alive && !silent;
    }

    /// @return whether it is taken
    boolean enter(SimulatedFront.Connection connection) {
        int seats = world.scenario.seats();
        if (!gate.enter(seats)) return false;
        serves.add(connection);
        if (serves.size() > seats)
            Invariants.fail(
                    "P12",
                    "replica " + number + " allows at most " + seats
                            + " connections, but the number of connected clients is " + serves.size());
        if (serves.size() == seats) roomSince = Long.MAX_VALUE;
        return true;
    }

    void leave(SimulatedFront.Connection connection) {
        if (!alive || !serves.remove(connection)) return;
        if (roomSince == Long.MAX_VALUE) roomSince = world.agenda.now();
        gate.leave();
        look();
    }

    /// As `ConnectionLimiters` does it.
    void look() {
        gate.next().ifPresent(word -> {
            world.send(this, () -> word.front().answered(word));
            world.agenda.in(ConnectionLimiter.PASSED_ON.toNanos() / 1000, this::look);
        });
    }
}
