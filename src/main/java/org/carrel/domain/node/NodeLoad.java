package org.carrel.domain.node;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;

/// The load of a node. The load includes sessions that are reserved but not yet running. Otherwise a node with many
/// queued sessions would appear empty.
/// @param committed the total charge of all reserved, starting, ready and draining sessions
/// @param live the number of those sessions that are awake
/// @param starting the number of sessions that are starting
/// @param queued the number of sessions that are waiting to start
/// @param overcommit present if the node charges sessions by their use. Otherwise a session's charge is its demand
public record NodeLoad(
        Capacity capacity, Resources committed, int live, int starting, int queued, Optional<Overcommit> overcommit) {
    private static final long FULL_UTILIZATION = 1_000_000;

    public NodeLoad(Capacity capacity, Resources committed, int live, int starting, int queued) {
        this(capacity, committed, live, starting, queued, Optional.empty());
    }

    /// Returns what this node charges for a new session of the app.
    public Resources charge(AppId app, Resources demand, Guarantees guarantees) {
        Resources fitted = capacity.fitted(demand, guarantees);
        return overcommit
                .map(it -> it.estimates().charge(app, fitted, guarantees))
                .orElse(fitted);
    }

    public Resources charge(App app) {
        return charge(app.id(), app.demand(), app.guarantees());
    }

    /// Returns whether one more session with this charge fits, if necessary after idle sessions have gone to sleep.
    /// Requests that are waiting for capacity are ignored.
    public boolean fits(Resources charge) {
        NodeLoad load = withIdleAsleep();
        return load.live < capacity.sessions()
                && capacity.counted(charge).fitsIn(capacity.total().minus(load.committed));
    }

    /// Returns the load that remains when all idle sessions sleep.
    public NodeLoad withIdleAsleep() {
        return overcommit
                .map(it -> minus(it.idleSessions(), it.reclaimable()).withIdleAwake())
                .orElse(this);
    }

    /// Returns this load for a session that may not put others to sleep.
    public NodeLoad withIdleAwake() {
        return with(overcommit.map(it -> Overcommit.of(it.estimates())));
    }

    /// Returns the load of this node without any sessions.
    public NodeLoad emptied() {
        return new NodeLoad(capacity, Resources.NONE, 0, 0, 0, overcommit).withIdleAwake();
    }

    NodeLoad with(Optional<Overcommit> other) {
        return new NodeLoad(capacity, committed, live, starting, queued, other);
    }

    public boolean exceedsCapacity() {
        return live > capacity.sessions() || !committed.fitsIn(capacity.total());
    }

    /// Returns whether a session with this demand would fit if the node were empty.
    public boolean fitsWhenEmpty(Resources demand, Guarantees guarantees) {
        return capacity.sessions() > 0
                && capacity.counted(capacity.fitted(demand, guarantees)).fitsIn(capacity.total());
    }

    /// Returns the load after adding one session with this demand.
    public NodeLoad plus(Resources demand) {
        return plus(1, demand);
    }

    public NodeLoad plus(int sessions, Resources charge) {
        return new NodeLoad(
                capacity, committed.plus(capacity.counted(charge)), live + sessions, starting, queued, overcommit);
    }

    /// Returns the load after a running session with this demand has ended.
    public NodeLoad minus(Resources demand) {
        return minus(1, demand);
    }

    NodeLoad minus(int sessions, Resources charge) {
        return new NodeLoad(
                capacity, committed.minus(capacity.counted(charge)), live - sessions, starting, queued, overcommit);
    }

    /// Returns the utilization of the scarcest resource after adding a session with this demand. The resources are
    /// session slots, memory, CPU and GPUs. GPUs count only if the session needs any.
    /// @return the utilization in millionths. A value above one million means that the session does not fit
    public long utilizationWith(Resources demand) {
        Resources with = committed.plus(demand);
        long slots = utilization(live + 1L, capacity.sessions());
        if (capacity.engine().isPresent()) return slots;
        long memory = utilization(with.memoryBytes() >> 20, capacity.total().memoryBytes() >> 20);
        long cores = utilization(with.cpuMillis(), capacity.total().cpuMillis());
        long gpus = demand.gpus() == 0
                ? 0
                : utilization(with.gpus(), capacity.total().gpus());
        return Math.max(Math.max(slots, gpus), Math.max(memory, cores));
    }

    /// Returns how many sessions with this demand would fit on the empty node, but at least 1. Placement uses this
    /// number as the node's weight.
    public long weightFor(Resources demand) {
        long slots = capacity.sessions();
        if (capacity.engine().isPresent()) return Math.max(1, slots);
        if (demand.memoryBytes() > 0) slots = Math.min(slots, capacity.total().memoryBytes() / demand.memoryBytes());
        if (demand.cpuMillis() > 0) slots = Math.min(slots, capacity.total().cpuMillis() / demand.cpuMillis());
        if (demand.gpus() > 0) slots = Math.min(slots, capacity.total().gpus() / demand.gpus());
        return Math.max(1, slots);
    }

    private static long utilization(long taken, long whole) {
        if (taken == 0) return 0;
        return whole == 0 ? 2 * FULL_UTILIZATION : taken * FULL_UTILIZATION / whole;
    }
}
