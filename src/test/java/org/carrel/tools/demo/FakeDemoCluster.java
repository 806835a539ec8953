package org.carrel.tools.demo;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.user.UserId;

/// A cluster whose nodes are all up, and in which ada's home is on n2.
final class FakeDemoCluster implements DemoCluster {
    final List<LiveSession> sessions = new CopyOnWriteArrayList<>();
    final List<String> draining = new CopyOnWriteArrayList<>();
    final AtomicInteger replicaLookups = new AtomicInteger();
    /// Each start takes one permit, so that a test can hold up the class.
    final Semaphore starts = new Semaphore(1000);
    volatile Optional<Instant> replica = Optional.empty();
    volatile int seats = 3;
    volatile boolean refusesStarts;

    @Override
    public Optional<AppLink> editor() {
        return Optional.of(new AppLink("notebook", "Notebook"));
    }

    @Override
    public AppLink classApp() {
        return new AppLink("hello", "Hello");
    }

    @Override
    public boolean isUp(String node) {
        return true;
    }

    @Override
    public boolean isUnreachable(String node) {
        return false;
    }

    @Override
    public boolean isDraining(String node) {
        return draining.contains(node);
    }

    @Override
    public void setDraining(String node, boolean isDraining) {
        draining.remove(node);
        if (isDraining) draining.add(node);
    }

    @Override
    public List<LiveSession> sessions() {
        return List.copyOf(sessions);
    }

    @Override
    public Optional<String> homeOf(UserId user) {
        return Optional.of("n2");
    }

    @Override
    public Optional<Instant> replicaTime(UserId user) {
        replicaLookups.incrementAndGet();
        return replica;
    }

    @Override
    public int freeSeats() {
        return seats;
    }

    @Override
    public void startSession(UserId student) throws IOException {
        if (refusesStarts) throw new IOException("all servers are full");
        starts.acquireUninterruptibly();
        sessions.add(new LiveSession("s" + sessions.size(), student, "n1", true, false));
    }

    @Override
    public void stopSession(LiveSession session) {
        sessions.remove(session);
    }
}
