package org.carrel.cluster.claim;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.base.simulation.SimulatedProcess;
import org.carrel.base.simulation.Simulation;
import org.carrel.cluster.claim.ClaimScenario.Fault;
import org.carrel.cluster.claim.ClaimScenario.Style;
import org.carrel.domain.machine.NodeName;

/// Runs the real [Claimant] on gateways with simulated records, clocks and failure detection. The guarantees J1 to J3
/// of ADR 106 are checked against the true time and the true state of the network.
final class ClaimSimulation extends Simulation {
    private static final long SECOND = 1_000_000;
    private static final long DUE = 30 * SECOND;
    private static final long WORK = 40 * SECOND;
    private static final long DETECTION = 5 * SECOND;
    private static final long DEADLINE = 600 * SECOND;

    /// The replicated record. Number 0 means that nobody has claimed the task.
    /// @param at the true time of the claim
    /// @param skew the error of the holder's clock at that time
    private record Entry(int number, int holder, long at, long skew, boolean failed, boolean done) {
        static final Comparator<Entry> PRECEDENCE = Comparator.comparing(Entry::done)
                .thenComparingInt(Entry::number)
                .thenComparingInt(Entry::holder)
                .thenComparing(Entry::failed);
    }

    private final ClaimScenario scenario;
    private final SplittableRandom random;
    private final List<Gateway> gateways;
    /// Whether a fault has occurred after which the task may run twice.
    private boolean isDisturbed;
    private boolean isDone;

    ClaimSimulation(ClaimScenario scenario) {
        this.scenario = scenario;
        random = new SplittableRandom(scenario.seed()).split();
        gateways =
                IntStream.range(0, scenario.gateways()).mapToObj(Gateway::new).toList();
    }

    @Override
    public void run() {
        gateways.forEach(it -> it.process.start());
        gateways.forEach(Gateway::start);
        for (Fault fault : scenario.inputs()) scheduler.scheduleAt(fault.atSecond() * SECOND, () -> inject(fault));
        runUntil(() -> isFinished() ? 0 : DEADLINE);
        if (!isFinished()) throw new InvariantViolation("J3", "the task was left undone");
    }

    private boolean isFinished() {
        return isDone && gateways.stream().allMatch(it -> it.isDead || it.entry.done());
    }

    private void inject(Fault fault) {
        Gateway gateway = gateways.get(fault.gateway());
        long length = fault.seconds() * SECOND;
        boolean endsInTime = scheduler.now() + length + DETECTION < DUE;
        gateway.trace(fault.kind().name());
        switch (fault.kind()) {
            case PARTITION -> {
                isDisturbed |= !endsInTime;
                gateway.isCutOff = true;
                scheduler.scheduleAfter(length, () -> gateway.isCutOff = false);
            }
            case RESTART -> {
                isDisturbed |= !endsInTime;
                gateway.kill();
                scheduler.scheduleAfter(length, gateway::start);
            }
            case SMALL_SKEW, LARGE_SKEW -> {
                isDisturbed = true;
                gateway.skew = fault.kind() == ClaimScenario.Kind.SMALL_SKEW
                        ? random.nextLong(-30, 30) * SECOND
                        : (random.nextBoolean() ? 86_400 : -86_400) * SECOND;
                scheduler.scheduleAfter(length, () -> gateway.skew = 0);
            }
            case DEATH -> {
                boolean isKnownHolder = gateway.isWorking && scheduler.now() > gateway.entry.at() + DETECTION;
                isDisturbed |= scheduler.now() + DETECTION >= DUE && !isKnownHolder;
                isDisturbed |= scenario.style() == Style.ASSIGNMENT;
                gateway.isDead = true;
                gateway.kill();
            }
            case DOWNGRADE -> {
                gateway.knowsTask = false;
                if (gateway.process.isUp()) gateway.start();
            }
            case DEFECT -> gateway.isDefective = true;
        }
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private final class Gateway {
        final int index;
        final NodeName name;
        final SimulatedProcess process = new SimulatedProcess(scheduler);
        final Map<Gateway, Long> lastMissed = new HashMap<>();
        /// An assignment names a gateway from the start.
        Entry entry = new Entry(scenario.style() == Style.ASSIGNMENT ? 1 : 0, 1, 0, 0, false, false);
        List<NodeName> view = List.of();
        long skew;
        boolean knowsTask = true;
        boolean isCutOff;
        boolean isDead;
        boolean isDefective;
        boolean isBusy;
        boolean isWorking;

        Gateway(int index) {
            this.index = index;
            name = new NodeName("n" + index);
        }

        void kill() {
            process.kill();
            isBusy = false;
            isWorking = false;
        }

        /// Keeps only the record, and receives the shared state before the first check.
        void start() {
            if (isDead) return;
            kill();
            process.start();
            for (Gateway other : gateways) if (reaches(other)) merge(other.entry);
            detect();
            Claimant claimant = new Claimant(scenario.task(), name, () -> instant(scheduler.now()));
            process.scheduleAfter(random.nextLong(SECOND), () -> check(claimant));
        }

        boolean reaches(Gateway other) {
            return other.process.isUp() && other.isCutOff == isCutOff;
        }

        void detect() {
            view = gateways.stream().filter(this::reaches).map(it -> it.name).toList();
            for (Gateway other : gateways) if (!reaches(other)) lastMissed.put(other, scheduler.now());
            process.scheduleAfter(random.nextLong(SECOND, DETECTION), this::detect);
        }

        void check(Claimant claimant) {
            process.scheduleAfter(SECOND, () -> check(claimant));
            write(entry);
            if (!knowsTask || isBusy || entry.done() || scheduler.now() + skew < DUE) claimant.reset();
            else if (claimant.isMyTurn(view, readClaim(), entry)) claim();
        }

        Optional<TaskClaim> readClaim() {
            if (entry.number() == 0) return Optional.empty();
            NodeName holder = gateways.get(entry.holder()).name;
            TaskClaim claim = scenario.style() == Style.CERTIFICATE
                    ? TaskClaim.dated(
                            holder,
                            instant(entry.at() + entry.skew()),
                            ClaimScenario.TIMEOUT,
                            instant(scheduler.now() + skew))
                    : TaskClaim.heldBy(holder);
            return Optional.of(claim.failedIf(entry.failed()));
        }

        void claim() {
            trace("claims after " + entry);
            if (entry.number() > 0 && entry.holder() != index && !entry.failed()) checkTakeover();
            Entry own = new Entry(entry.number() + 1, index, scheduler.now(), skew, false, false);
            isBusy = true;
            write(own);
            // The acknowledgments can arrive before a competing claim does.
            process.scheduleAfter(random.nextLong(SECOND), () -> {
                if (entry.equals(own)) work(own);
                else isBusy = false;
            });
        }

        void checkTakeover() {
            Gateway holder = gateways.get(entry.holder());
            Duration age = Duration.of(scheduler.now() - entry.at(), ChronoUnit.MICROS);
            Duration clockError = Duration.of(Math.abs(skew - entry.skew()), ChronoUnit.MICROS);
            boolean mayHaveExpired = switch (scenario.style()) {
                case CERTIFICATE -> age.plus(clockError).compareTo(ClaimScenario.TIMEOUT) >= 0;
                case RUN -> age.compareTo(ClaimScenario.TIMEOUT) >= 0;
                case BRANCH, ASSIGNMENT -> false;
            };
            if (!mayHaveExpired && lastMissed.getOrDefault(holder, Long.MIN_VALUE) < scheduler.now() - DETECTION)
                throw new InvariantViolation("J1", name + " took the task from " + holder.name + ", which responds");
        }

        void work(Entry own) {
            trace("starts");
            if (!isDisturbed && (isDone || gateways.stream().anyMatch(it -> it.isWorking)))
                throw new InvariantViolation("J2", name + " started the task a second time");
            isWorking = true;
            process.scheduleAfter(WORK, () -> {
                trace(isDefective ? "fails" : "finishes");
                isBusy = false;
                isWorking = false;
                isDone |= !isDefective;
                write(new Entry(own.number(), index, own.at(), own.skew(), isDefective, !isDefective));
            });
        }

        void write(Entry next) {
            merge(next);
            for (Gateway other : gateways)
                if (!other.entry.equals(next))
                    process.scheduleAfter(random.nextLong(SECOND), () -> {
                        if (reaches(other)) other.merge(next);
                    });
        }

        void merge(Entry received) {
            if (Entry.PRECEDENCE.compare(received, entry) > 0) entry = received;
        }

        void trace(String what) {
            recordStep(what, index, () -> scheduler.now() / 1000 + " ms " + name + " " + what);
        }
    }
}
