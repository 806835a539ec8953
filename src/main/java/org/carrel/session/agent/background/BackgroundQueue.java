package org.carrel.session.agent.background;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.node.BackgroundPlan;
import org.carrel.domain.node.BackgroundPlan.Memory;
import org.carrel.domain.text.Message;
import org.carrel.launch.BackgroundWorkloads.RunningWorkload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Admits and counts the work that a node runs besides its sessions: builds, runs, downloads and install commands
/// (docs/adr/0162). `BackgroundPlan` makes the decisions. The queue has no thread, because each caller already polls
/// its own process. Callers also limit how many turns they request. This class is thread-safe.
public final class BackgroundQueue implements AlertSource {
    private static final Logger log = LoggerFactory.getLogger(BackgroundQueue.class);
    private static final AlertType SHORTAGE = AlertType.warning(
            "memory.background",
            "a build, run or download was stopped in the last 24 hours, because too little memory was free",
            "add memory or a node, schedule large reports for quiet hours, or lower `node.capacity.memory`");
    private static final Duration ALERT_RETENTION = Duration.ofDays(1);
    private static final Duration WAIT_INTERVAL = Duration.ofMillis(250);
    private static final Duration CGROUP_INTERVAL = Duration.ofMillis(100);
    /// Without a cgroup, a measurement must read every process.
    public static final Duration PROCESS_INTERVAL = Duration.ofSeconds(1);

    private final List<Turn> waiting = new ArrayList<>();
    private final List<Turn> running = new ArrayList<>();
    /// Empty until the agent has opened. Downloads can start earlier, and are counted from then on.
    private volatile Optional<Meter> meter = Optional.empty();

    private volatile long alertUntilNanos = System.nanoTime();

    /// Connects the queue to the node's accounting.
    public interface Meter {
        Memory memoryForBackground();

        void chargeBackground(long bytes);
    }

    public void countIn(Meter opened) {
        meter = Optional.of(opened);
    }

    /// Returns a turn that joins the queue when it is first awaited.
    public Turn newTurn() {
        return new Turn(false);
    }

    /// Returns a turn that lets builds and downloads go first, because people wait for those.
    public Turn newTurnForRun() {
        return new Turn(true);
    }

    /// Returns the line for the log of a workload that waits.
    public static String waitingLine() {
        return "Waiting for memory: other builds or runs on this server must finish first.";
    }

    @Override
    public List<Alert> activeAlerts() {
        return System.nanoTime() - alertUntilNanos < 0 ? List.of(SHORTAGE.with()) : List.of();
    }

    /// Reads files, so the caller must not hold the lock.
    private Memory readMemory() {
        return meter.map(Meter::memoryForBackground).orElse(Memory.UNLIMITED);
    }

    private synchronized BackgroundPlan plan(Memory memory) {
        return new BackgroundPlan(memory, running.stream().map(Turn::use).toList());
    }

    private synchronized boolean admit(Turn turn, Memory memory) {
        if (running.contains(turn)) return true;
        boolean isNew = !waiting.contains(turn);
        if (isNew) {
            waiting.add(turn);
            waiting.sort(Comparator.comparing(it -> it.isRun));
        }
        if (waiting.indexOf(turn) > 0 || !plan(memory).admitsAnother()) {
            if (isNew)
                log.info("background work waits for memory running={} waiting={}", running.size(), waiting.size());
            return false;
        }
        running.add(waiting.removeFirst());
        turn.admittedNanos = System.nanoTime();
        return true;
    }

    /// @return whether the workload must stop
    private synchronized boolean record(Turn turn, long bytes, Memory memory) {
        turn.usedBytes = bytes;
        turn.peakBytes = Math.max(turn.peakBytes, bytes);
        BackgroundPlan plan = plan(memory);
        meter.ifPresent(it -> it.chargeBackground(plan.chargeBytes()));
        return running.contains(turn) && plan.mustStop(running.indexOf(turn));
    }

    /// The right to run one process at a time. Only one thread at a time may use an instance.
    public final class Turn implements AutoCloseable {
        private final boolean isRun;
        private long admittedNanos = System.nanoTime();
        private long usedBytes;
        private long peakBytes;
        private long nextMeasurementNanos = System.nanoTime();
        /// Empty for a process that an earlier Carrel process started.
        private OptionalLong limitBytes = OptionalLong.empty();

        private Turn(boolean isRun) {
            this.isRun = isRun;
        }

        private BackgroundPlan.Use use() {
            return new BackgroundPlan.Use(usedBytes, peakBytes, Duration.ofNanos(System.nanoTime() - admittedNanos));
        }

        /// @return whether the work may start. Otherwise, the turn keeps its place in the queue
        public boolean await(Duration timeout) throws InterruptedException {
            long startNanos = System.nanoTime();
            while (!admit(this, readMemory())) {
                if (System.nanoTime() - startNanos >= timeout.toNanos()) return false;
                Thread.sleep(WAIT_INTERVAL);
            }
            return true;
        }

        /// Skips the queue, for a process that an earlier Carrel process started.
        public void resume() {
            synchronized (BackgroundQueue.this) {
                running.add(this);
            }
        }

        /// Chooses the memory limit of the next process. The kernel enforces it even while Carrel is down.
        public long chooseLimit(long configuredBytes) {
            Memory memory = readMemory();
            record(this, 0, memory);
            long limit = plan(memory).limitBytes(configuredBytes);
            limitBytes = OptionalLong.of(limit);
            return limit;
        }

        /// If the limit is unknown, this method assumes the limit that a new process would get.
        public boolean isLimitBelow(long configuredBytes) {
            return limitBytes.orElseGet(() -> plan(readMemory()).limitBytes(configuredBytes)) < configuredBytes;
        }

        /// Alerts the administrators that the workload was stopped, and returns the message for its owner.
        public Message reportShortage() {
            log.warn("could not give background work enough memory peak_mib={}", peakBytes >> 20);
            alertUntilNanos = System.nanoTime() + ALERT_RETENTION.toNanos();
            return Message.of(
                    "background.no-memory",
                    "the process was stopped because the server has too little free memory; try again when the server"
                            + " is less busy, or ask an administrator to add memory");
        }

        /// Measures and charges the workload. Call this method several times a second.
        /// @return whether the caller must stop the workload, and call [#reportShortage]
        public boolean mustStop(RunningWorkload workload) throws IOException {
            if (System.nanoTime() - nextMeasurementNanos < 0) return false;
            Optional<MemoryUse> use = workload.memoryUse();
            nextMeasurementNanos = System.nanoTime() + (use.isPresent() ? CGROUP_INTERVAL : PROCESS_INTERVAL).toNanos();
            return mustStop(
                    use.isPresent()
                            ? use.get().residentBytes()
                            : workload.usage().pssBytes());
        }

        public boolean mustStop(long measuredBytes) {
            return record(this, measuredBytes, readMemory());
        }

        @Override
        public void close() {
            synchronized (BackgroundQueue.this) {
                waiting.remove(this);
                running.remove(this);
            }
            record(this, 0, readMemory());
        }
    }
}
