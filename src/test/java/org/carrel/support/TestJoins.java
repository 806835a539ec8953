package org.carrel.support;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;

/// Supplies the signs of joining nodes, and lets a node join only after a request has waited for it.
public final class TestJoins {
    /// More checks than any request makes without waiting.
    private static final int CHECKS_OF_A_WAIT = 6;

    public volatile boolean isSearching;
    public volatile Duration sinceNewMember = JoinWait.MAX_JOIN_TIME;
    public final Map<NodeId, Duration> connections = new ConcurrentHashMap<>();

    private final AtomicInteger checks = new AtomicInteger();
    private volatile int joiningCheck = -1;
    private volatile Runnable join = () -> {};

    public JoinWait joinWait(Supplier<View> views, InstantSource time) {
        return new JoinWait(views, this::signs, time);
    }

    /// Runs `change` once a request has waited.
    public void afterWait(Runnable change) {
        afterChecks(CHECKS_OF_A_WAIT, change);
    }

    public void afterChecks(int count, Runnable change) {
        join = change;
        joiningCheck = checks.get() + count;
    }

    /// Returns whether the change that was passed to `afterWait` has run.
    public boolean hasWaited() {
        return checks.get() >= joiningCheck;
    }

    private JoinWait.Signs signs() {
        if (checks.incrementAndGet() == joiningCheck) join.run();
        return new JoinWait.Signs(isSearching, sinceNewMember, Map.copyOf(connections));
    }
}
