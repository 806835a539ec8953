package org.carrel.feature.alerts;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls this node's sources of alerts, each on its own thread. A source that hangs or fails keeps its last result,
/// and does not hide the alerts of the others. This class is thread-safe.
final class AlertPoller {
    private static final Logger log = LoggerFactory.getLogger(AlertPoller.class);
    /// Slightly less than a minute, so that an alert is confirmed before it counts as lasting.
    static final Duration COSTLY_INTERVAL = Duration.ofSeconds(50);

    private final Supplier<List<AlertSource>> sources;
    private final BooleanSupplier isGateway;
    private final InstantSource time;
    private List<PolledSource> polled = List.of();

    /// @param isComplete whether every source has looked for problems since this process started
    record Result(List<Alert> alerts, boolean isComplete) {}

    /// @param sources is called at the first poll, when all features have started
    AlertPoller(Supplier<List<AlertSource>> sources, BooleanSupplier isGateway, InstantSource time) {
        this.sources = sources;
        this.isGateway = isGateway;
        this.time = time;
    }

    Result poll(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<PolledSource> all = applicableSources();
        List<Thread> threads = all.stream()
                .flatMap(it -> it.startIfDue(time.instant()).stream())
                .toList();
        for (Thread thread : threads) Threads.join(thread, Duration.ofNanos(deadline - System.nanoTime()));
        List<Result> results = all.stream().map(it -> it.last).toList();
        return new Result(
                results.stream().flatMap(it -> it.alerts().stream()).toList(),
                results.stream().allMatch(Result::isComplete));
    }

    private synchronized List<PolledSource> applicableSources() {
        if (polled.isEmpty())
            polled = sources.get().stream().map(PolledSource::new).toList();
        return polled.stream()
                .filter(it -> it.source.cost() != AlertSource.Cost.CALLS_NODES || isGateway.getAsBoolean())
                .toList();
    }

    private static final class PolledSource {
        final AlertSource source;
        volatile Result last = new Result(List.of(), false);
        private Optional<Thread> thread = Optional.empty();
        private Instant due = Instant.MIN;

        PolledSource(AlertSource source) {
            this.source = source;
        }

        synchronized Optional<Thread> startIfDue(Instant now) {
            if (now.isBefore(due) || thread.filter(Thread::isAlive).isPresent()) return Optional.empty();
            if (source.cost() != AlertSource.Cost.LOW) due = now.plus(COSTLY_INTERVAL);
            thread = Optional.of(Threads.start("alert-source", this::read));
            return thread;
        }

        private void read() {
            try {
                boolean hasChecked = source.hasChecked();
                last = new Result(source.activeAlerts(), hasChecked);
            } catch (RuntimeException failed) {
                log.warn(
                        "could not check for problems source={} cause={}",
                        source.getClass().getName(),
                        failed.toString());
            }
        }
    }
}
