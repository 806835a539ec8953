package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Threads;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeAdditions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Separates what sessions write to a home from what was there before they started, and from what Carrel adds.
public final class Baselines implements HomeAdditions {
    private static final Logger log = LoggerFactory.getLogger(Baselines.class);

    /// How long a start waits for a measurement. After that, the last known size applies.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(2);
    /// The same for a home that has never been measured.
    private static final Duration FIRST_START_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_MEASUREMENTS = 8;
    /// A node that fails during an addition suspends the user's quota for at most this long.
    private static final Duration MAX_ADDITION_TIME = Duration.ofMinutes(15);
    /// The monitor never asks for the starting size of a session that has failed, or whose home is elsewhere.
    private static final Duration MAX_AGE = Duration.ofHours(1);

    private final ReplicatedMap<AdditionRecord> additions;
    private final DiskUseService use;
    private final Accounts accounts;
    private final HomeMeter meter;
    private final InstantSource time;
    private final Semaphore measurements = new Semaphore(MAX_MEASUREMENTS, true);
    private final Map<Writer, Start> starts = new ConcurrentHashMap<>();

    private record Writer(SessionId session, Owner home) {}

    private record Start(HomeWatch.Baseline baseline, Instant at) {}

    public Baselines(ReplicatedStore store, DiskUseService use, Accounts accounts, HomeMeter meter, InstantSource time)
            throws IOException {
        this.additions = store.map(AdditionRecord.TYPE);
        this.use = use;
        this.accounts = accounts;
        this.meter = meter;
        this.time = time;
    }

    /// Records the size of the home before the session can write to it.
    public void beforeLaunch(SessionId session, Owner user) throws InterruptedException {
        Optional<Long> limit = use.limitOf(user);
        if (limit.isEmpty()) return;
        Instant lastAddition = lastAddition(user);
        Optional<Long> known =
                use.sizeOf(user).filter(size -> size.at().isAfter(lastAddition)).map(DiskUseRecord.Size::bytes);
        Optional<Long> bytes = measure(user, known.isPresent() ? START_TIMEOUT : FIRST_START_TIMEOUT)
                .or(() -> known);
        Instant now = time.instant();
        starts.values().removeIf(start -> start.at().plus(MAX_AGE).isBefore(now));
        bytes.ifPresent(it -> starts.put(
                new Writer(session, user), new Start(new HomeWatch.Baseline(it, limit.get(), lastAddition), now)));
    }

    private Optional<Long> measure(Owner user, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        if (!measurements.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) return Optional.empty();
        FutureTask<Long> measurement =
                new FutureTask<>(() -> meter.measure(user).bytes());
        Threads.start("measure-home", () -> {
            measurement.run();
            measurements.release();
        });
        try {
            return Optional.of(measurement.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException failed) {
            log.debug("could not measure a home directory before a start user={} cause={}", user, failed.toString());
            return Optional.empty();
        }
    }

    /// Returns the baseline with which the session started, and forgets it.
    Optional<HomeWatch.Baseline> takeStart(SessionId session, Owner home) {
        return Optional.ofNullable(starts.remove(new Writer(session, home))).map(Start::baseline);
    }

    @Override
    public Optional<String> add(Owner user, HomeAdditions.Addition addition) throws IOException, InterruptedException {
        if (use.limitOf(user).isEmpty()) return addition.run();
        record(user, lastAddition(user), time.instant().plus(MAX_ADDITION_TIME));
        additions.awaitReplication();
        boolean isDone = false;
        try {
            Optional<String> folder = addition.run();
            isDone = true;
            return folder;
        } finally {
            record(user, isDone ? time.instant() : lastAddition(user), time.instant());
        }
    }

    private void record(Owner user, Instant completed, Instant runsUntil) {
        AdditionRecord.State state = new AdditionRecord.State(completed, runsUntil);
        try {
            additions.enforce(
                    accounts.ofHome(user).orElseThrow().value(),
                    known -> new AdditionRecord(known.map(AdditionRecord::state)
                            .orElse(Latest.initial(AdditionRecord.State.NONE))
                            .set(state, additions.writer())));
        } catch (WriteRefused storeFull) {
            log.warn("could not record that files were added to a home user={} cause={}", user, storeFull.getMessage());
        }
    }

    Instant lastAddition(Owner user) {
        return stateOf(user).completed();
    }

    /// Returns whether Carrel may have added files since the attempt started.
    boolean overlapsAddition(Owner user, HomeWatch.Attempt attempt) {
        AdditionRecord.State state = stateOf(user);
        return state.runsUntil().isAfter(time.instant()) || !state.completed().equals(attempt.lastAddition());
    }

    private AdditionRecord.State stateOf(Owner user) {
        return additions
                .get(accounts.ofHome(user).orElseThrow().value())
                .map(record -> record.state().value())
                .orElse(AdditionRecord.State.NONE);
    }
}
