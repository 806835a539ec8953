package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.base.Threads;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.MoveTime;
import org.carrel.feature.homes.service.HomeService.Order;
import org.carrel.feature.homes.service.HomeService.Piece;
import org.carrel.feature.homes.service.HomeService.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One move, as its source node sees it. The home has been closed, and `end` opens it again.
///
/// `commit` and `end` exclude each other. The home therefore has a new location before the destination may use it,
/// or the destination never gets it.
final class Departure {
    private static final Logger log = LoggerFactory.getLogger(Departure.class);
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMillis(500);

    private final MoveParts parts;
    private final Order order;
    private final Owner user;
    private final AtomicLong sentBytes = new AtomicLong();

    /// This lock is held during the few small disk operations that must not overlap with `end`.
    private final ReentrantLock lock = new ReentrantLock();

    private Optional<HomeLocations.Entry> location = Optional.empty();
    private Optional<Replicator> lockedReplica = Optional.empty();
    private HomeLabel labelAtStart = HomeLabel.NONE;
    private volatile boolean isOpen = true;
    private volatile long startNanos = System.nanoTime();
    private volatile long lastCallNanos = startNanos;
    private volatile Optional<OutgoingTransfer> archive = Optional.empty();
    private volatile Optional<Thread> sender = Optional.empty();
    private volatile Optional<HomeContents> contents = Optional.empty();
    private volatile Optional<Progress> result = Optional.empty();

    Departure(MoveParts parts, Order order) {
        this.parts = parts;
        this.order = order;
        this.user = order.user();
    }

    /// Starts the transfer.
    /// @return the reason for a refusal
    Optional<String> start() throws IOException, InterruptedException {
        location = parts.registry.entry(user).filter(entry -> entry.node().equals(parts.homes.me()));
        if (location.isEmpty()) return Optional.of("the home directory of " + user + " has just moved");
        // The lock also keeps recovered files from arriving in the directory that is left behind.
        if (parts.replicator.isPresent()
                && !parts.replicator.get().replicas().stored().lockSoon(user))
            return Optional.of("the replica of the home directory of " + user + " is being changed; try again later");
        lockedReplica = parts.replicator;
        // The move has waited for writers and for the unsharing of snapshots. Their changes must not fail it.
        startNanos = System.nanoTime();
        StoredCopy home = parts.copies.find(user, StoredCopy.Kind.HOME);
        labelAtStart = home.label();
        Optional<Replicator> replicator = parts.replicatorFor(user).filter(_ -> order.viaReplica() && home.exists());
        if (replicator.isPresent()) {
            HomeLocations.Entry from = location.get();
            Thread thread = Threads.unstarted("home-send", () -> send(replicator.get(), home, from));
            sender = Optional.of(thread);
            thread.start();
        } else
            archive = Optional.of(
                    new OutgoingTransfer("home-packer", HomeService.MAX_PIECE_BYTES, PIECE_TIMEOUT, packed -> {
                        parts.files.pack(user, packed);
                        return List.of();
                    }));
        return Optional.empty();
    }

    private void send(Replicator replicator, StoredCopy home, HomeLocations.Entry from) throws InterruptedException {
        boolean isInspected = false;
        try {
            HomeContents found = replicator.files().inspect(user);
            contents = Optional.of(found);
            Optional<Progress.Failed> objection = objectionTo(found);
            if (objection.isPresent()) {
                fail(objection.get());
                return;
            }
            isInspected = true;
            StoredCopy advanced = whileOpen(() -> replicator.updates().advanceForMove(home, from));
            replicator.updates().sendWhole(advanced, order.to(), sentBytes);
            // Programs that Carrel does not know about, such as an app that keeps no files, can still write here.
            if (replicator.files().fingerprint(user, elapsed()).isEmpty())
                fail(new Progress.Failed(
                        sentBytes.get(),
                        "files in the home directory of " + user + " changed during the move",
                        order.reason().isOrdered()));
            else
                result = Optional.of(new Progress.Complete(
                        sentBytes.get(), advanced.label().lineage().orElseThrow()));
        } catch (IOException | RuntimeException failed) {
            boolean allowsArchive =
                    order.reason().isOrdered() || isInspected && order.reason().isNecessary();
            fail(new Progress.Failed(sentBytes.get(), String.valueOf(failed.getMessage()), allowsArchive));
        }
    }

    private Optional<Progress.Failed> objectionTo(HomeContents found) {
        String home = "the home directory of " + user;
        if (order.reason() != MoveReason.MANUAL && found.bytes() > order.spareBytes())
            return Optional.of(new Progress.Failed(0, home + " does not fit on the disk of " + order.to(), false));
        if (!found.obstacle().isEmpty())
            return Optional.of(new Progress.Failed(
                    0,
                    home + " cannot be copied: " + found.obstacle(),
                    order.reason().isOrdered()));
        Duration estimate = MoveTime.of(found, order.hasReplica());
        return order.timeLimit()
                .filter(limit -> estimate.compareTo(limit) > 0)
                .map(_ -> new Progress.Failed(0, "moving " + home + " would take longer than waiting", false));
    }

    /// The user gets the home back at once, even if the destination cannot be reached.
    private void fail(Progress.Failed failure) {
        release();
        result = Optional.of(failure);
    }

    Progress progress() throws InterruptedException {
        lastCallNanos = System.nanoTime();
        if (sender.isPresent()) sender.get().join(PROGRESS_TIMEOUT);
        long bytes = sentBytes.get();
        int percent = contents.map(it -> MoveTime.percent(it, order.hasReplica(), bytes, elapsed()))
                .orElse(0);
        return result.orElse(new Progress.Running(bytes, percent));
    }

    Piece piece(long number) throws IOException, InterruptedException {
        lastCallNanos = System.nanoTime();
        OutgoingTransfer.Chunk chunk = archive.orElseThrow(() -> new IOException("this move has no archive"))
                .chunk(number);
        return new Piece(chunk.bytes(), chunk.last() ? Optional.of(chunk.sum()) : Optional.empty());
    }

    /// After a manual move, the home stays closed until `setAside`. After any other move, the directory becomes the
    /// replica at once, so that it protects the user even if the destination fails now.
    HomeLocations.Entry commit() throws IOException, InterruptedException {
        lastCallNanos = System.nanoTime();
        return whileOpen(() -> {
            boolean isComplete = archive.map(OutgoingTransfer::isFinished)
                    .orElse(result.filter(Progress.Complete.class::isInstance).isPresent());
            if (!isComplete)
                throw new IOException("the transfer of the home directory of " + user + " is not complete");
            HomeLocations.Entry next = handOver(location.orElseThrow());
            if (order.reason() != MoveReason.MANUAL && demote()) release();
            return next;
        });
    }

    private HomeLocations.Entry handOver(HomeLocations.Entry from) throws IOException {
        try {
            return parts.registry.handOver(user, from, order.to());
        } catch (IOException diskFull) {
            if (!order.reason().isOrdered() || !parts.registry.entry(user).equals(Optional.of(from))) throw diskFull;
            // Moving homes away is the remedy for a full disk. A rename needs no space, and keeps this node from
            // using the directory even if it loses the record.
            parts.files.setAside(user, true);
            HomeLocations.Entry next = new HomeLocations.Entry(order.to(), from.version() + 1, from.account());
            parts.registry.merge(HomeLocations.EMPTY.with(user, next));
            return next;
        }
    }

    private boolean demote() throws InterruptedException {
        Optional<Replicator> replicator = parts.replicatorFor(user);
        try {
            if (replicator.isPresent()) replicator.get().replicas().demote(user, order.to());
            return replicator.isPresent();
        } catch (IOException failed) {
            log.warn("could not keep a moved home directory as its replica user={} cause={}", user, failed.toString());
            return false;
        }
    }

    /// Sets the directory aside, after the destination has taken over.
    void setAside() throws InterruptedException {
        try {
            stopTransfer();
            unlockReplica();
            if (parts.replicator.isPresent())
                parts.replicator
                        .get()
                        .protectMovedHome(parts.copies.find(user, StoredCopy.Kind.HOME), labelAtStart, order.to());
            parts.homes.setAsideFormerHome(user, parts.files);
        } catch (IOException failed) {
            log.warn("could not set aside a home directory that has moved user={} cause={}", user, failed.toString());
        } finally {
            release();
        }
    }

    private interface Step<T> {
        T run() throws IOException, InterruptedException;
    }

    private <T> T whileOpen(Step<T> step) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            if (!isOpen) throw new IOException("the source node has abandoned the move; start the move again");
            return step.run();
        } finally {
            lock.unlock();
        }
    }

    void end() {
        release();
        stopTransfer();
    }

    private void release() {
        lock.lock();
        try {
            if (!isOpen) return;
            isOpen = false;
            unlockReplica();
            parts.homes.reopen(user);
        } finally {
            lock.unlock();
        }
    }

    private void unlockReplica() {
        lockedReplica.ifPresent(it -> it.replicas().stored().unlock(user));
        lockedReplica = Optional.empty();
    }

    void stopTransfer() {
        archive.ifPresent(OutgoingTransfer::close);
        sender.ifPresent(Thread::interrupt);
    }

    Order order() {
        return order;
    }

    boolean goesTo(Owner owner, NodeName node) {
        return user.equals(owner) && order.to().equals(node);
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isViaReplica() {
        return sender.isPresent();
    }

    /// Returns the time since the destination's last call.
    Duration idleTime() {
        return Duration.ofNanos(System.nanoTime() - lastCallNanos);
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
