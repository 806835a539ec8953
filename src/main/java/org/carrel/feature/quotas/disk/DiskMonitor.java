package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.cli.Formatting;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.AccountFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the home directories that this node's sessions use, and stops sessions that keep writing beyond a quota.
/// One thread makes all decisions, and the measurements run beside it.
public final class DiskMonitor implements AlertSource, AutoCloseable {
    public static final Message DELETE_FILES = Message.of("end.delete-files", "delete files in My files");

    private static final AlertType UNMEASURED = AlertType.warning(
                    "disk.home-unmeasured",
                    "could not measure the home directory of {user}: {cause}",
                    "check the directory; files that cannot be measured do not count toward the quota")
            .per("user")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int MAX_MEASUREMENTS = 4;

    /// The services that the monitor uses.
    /// @param writers returns this node's sessions that can write to each home
    /// @param freeBytes returns the free space on the disk that stores the homes
    public record Parts(
            DiskUseService use,
            HomeMeter meter,
            Baselines baselines,
            Supplier<Map<Owner, Set<SessionId>>> writers,
            Predicate<SessionId> isAsleep,
            Stopper sessions,
            LongSupplier freeBytes,
            InstantSource time) {}

    public interface Stopper {
        void stop(SessionId session, End reason) throws InterruptedException;
    }

    private record Result(Owner user, HomeWatch.Attempt attempt, OptionalLong bytes, Instant ended) {}

    private final Parts parts;
    private final Map<Owner, HomeWatch> watches = new HashMap<>();
    private final Set<Owner> measuring = new HashSet<>();
    private final BlockingQueue<Result> results = new ArrayBlockingQueue<>(MAX_MEASUREMENTS);
    private final Map<Owner, Alert> alerts = new ConcurrentHashMap<>();

    /// The loop has a platform thread, because reading the free space blocks if a file server hangs.
    private final Loop loop = Loop.continuous("disk-quotas", this::check).onPlatformThread();
    private final Cadence cadence = new Cadence();

    public DiskMonitor(Parts parts) {
        this.parts = parts;
    }

    /// Starts the thread, unless it has already been started.
    public void start() {
        loop.start();
    }

    private void check() throws InterruptedException {
        Result result = results.poll(cadence.pause(TICK).toNanos(), TimeUnit.NANOSECONDS);
        if (result != null) apply(result);
        startDueMeasurements();
    }

    private void startDueMeasurements() {
        Map<Owner, Set<SessionId>> writers = parts.writers().get();
        for (Owner user : writers.keySet()) watches.computeIfAbsent(user, _ -> new HomeWatch());
        watches.entrySet()
                .removeIf(it -> !measuring.contains(it.getKey())
                        && (parts.use().limitOf(it.getKey()).isEmpty()
                                || (it.getValue().isFinished() && !writers.containsKey(it.getKey()))));
        alerts.keySet().retainAll(watches.keySet());
        if (watches.isEmpty()) return;

        long freeBytes = parts.freeBytes().getAsLong();
        Instant now = parts.time().instant();
        for (var entry : watches.entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getValue().lastStarted()))
                .toList()) {
            if (measuring.size() == MAX_MEASUREMENTS
                    || now.isBefore(entry.getValue().lastStarted().plus(TICK))) return;
            Owner user = entry.getKey();
            Optional<HomeWatch.Attempt> due = parts.use()
                    .limitOf(user)
                    .map(limit -> new HomeWatch.Attempt(
                            writers.getOrDefault(user, Set.of()),
                            limit,
                            freeBytes,
                            now,
                            parts.baselines().lastAddition(user)))
                    .filter(next -> entry.getValue()
                            .isDue(next, next.sessions().stream().allMatch(parts.isAsleep())));
            if (due.isPresent() && measuring.add(user)) Threads.start("measure-home", () -> measure(user, due.get()));
        }
    }

    private void measure(Owner user, HomeWatch.Attempt attempt) throws InterruptedException {
        OptionalLong bytes = OptionalLong.empty();
        try {
            AccountFiles.Usage usage = parts.meter().measure(user);
            bytes = OptionalLong.of(usage.bytes());
            if (usage.isComplete()) alerts.remove(user);
            else alert(user, "some folders could not be read");
        } catch (IOException failed) {
            alert(user, String.valueOf(failed.getMessage()));
        } finally {
            results.add(new Result(user, attempt, bytes, parts.time().instant()));
        }
    }

    private void alert(Owner user, String cause) {
        Alert alert = UNMEASURED.with("user", user, "cause", cause);
        if (alerts.put(user, alert) == null)
            log.warn("could not measure a home directory user={} cause={}", user, cause);
    }

    private void apply(Result result) throws InterruptedException {
        measuring.remove(result.user());
        HomeWatch watch = Objects.requireNonNull(watches.get(result.user()));
        for (SessionId session : result.attempt().sessions())
            parts.baselines()
                    .takeStart(session, result.user())
                    .ifPresent(baseline -> watch.lowerBaseline(session, baseline));
        OptionalLong bytes = parts.baselines().overlapsAddition(result.user(), result.attempt())
                ? OptionalLong.empty()
                : result.bytes();
        for (SessionId session : watch.complete(result.attempt(), bytes, result.ended()))
            parts.sessions()
                    .stop(session, reason(result.user(), result.attempt().limitBytes()));
    }

    /// COMPAT(c597d6f5): `End.Idle` stands for any stop by a policy, and earlier Carrel versions can read it.
    private static End reason(Owner home, long limitBytes) {
        if (home.is(Owner.Role.STORAGE))
            return End.Idle.because(Message.of(
                    "end.folder-quota",
                    "a group folder kept growing beyond its disk quota of {size}",
                    Formatting.bytes(limitBytes)));
        return End.Idle.because(Message.of(
                        "end.home-quota",
                        "the home directory kept growing beyond its disk quota of {size}",
                        Formatting.bytes(limitBytes))
                .then(DELETE_FILES));
    }

    @Override
    public List<Alert> activeAlerts() {
        return alerts.values().stream().limit(MAX_ALERTS).toList();
    }

    @Override
    public void close() {
        loop.stop();
    }
}
