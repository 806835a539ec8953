package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;

/// A simulated cloud instance and its agent. The instance keeps a history of its states, so that the simulated provider
/// can report outdated information.
final class SimulatedCloudMachine {
    private record Snapshot(long at, RentedMachine machine) {}

    final SlotToken token;
    final Optional<UserId> bound;
    private final int image;
    private final SimulatedCloud cloud;
    private final List<Snapshot> history = new ArrayList<>();
    /// Whether the instance is running but stuck. It either never becomes ready or has stopped responding.
    private boolean hangs;
    /// Whether the agent responds before the instance is ready.
    private final boolean isEarly;
    private OwnershipRecord ownershipRecord = OwnershipRecord.FRESH;
    private long readyAt;
    private long highestEpoch;
    private Instant startedAt;
    private long heldSince = -1;
    private long lastInput = -1;

    SimulatedCloudMachine(SimulatedCloud cloud, SlotToken token, Optional<UserId> bound, boolean hangs) {
        this.cloud = cloud;
        this.token = token;
        this.bound = bound;
        this.image = cloud.image();
        this.hangs = hangs;
        this.isEarly = cloud.world.random.nextBoolean();
        this.startedAt = cloud.time();
        change(Status.RUNNING, Optional.empty(), new Notes(false, bound));
        boot();
    }

    /// Boots the instance, which usually takes one to three minutes and occasionally much longer.
    private void boot() {
        long start = cloud.now();
        boolean isLate = cloud.world.random.nextInt(10) == 0 && !cloud.world.haveFaultsEnded();
        long takes = cloud.world.random.nextLong(isLate ? 540 : 60, isLate ? 720 : 180) * PoolScenario.SECOND;
        readyAt = start + takes;
        ownershipRecord = ownershipRecord.booted();
        cloud.world.scheduler.scheduleAfter(takes, () -> {
            if (readyAt != start + takes || !isOn() || hangs) return;
            ownershipRecord = ownershipRecord.ready(Duration.ofNanos(takes * 1000), bound);
            if (ownershipRecord.whose() instanceof Ownership.Held) heldSince = cloud.now();
        });
    }

    private RentedMachine latest() {
        return history.getLast().machine();
    }

    private void change(Status status, Optional<Instant> until, Notes notes) {
        history.add(new Snapshot(cloud.now(), new RentedMachine(token, status, startedAt, until, notes, false)));
    }

    /// Returns the instance's state at time `at`. The result is empty before the launch, and once the instance has
    /// been terminated for longer than `remembered`.
    Optional<RentedMachine> stateAt(long at, long remembered) {
        for (int i = history.size() - 1; i >= 0; i--) {
            Snapshot snapshot = history.get(i);
            if (snapshot.at() > at) continue;
            boolean isForgotten = snapshot.machine().standing() == Status.ENDED && snapshot.at() + remembered < at;
            return isForgotten ? Optional.empty() : Optional.of(withOutdatedFlag(snapshot.machine()));
        }
        return Optional.empty();
    }

    private RentedMachine withOutdatedFlag(RentedMachine was) {
        return isOutdated()
                ? new RentedMachine(token, was.standing(), was.began(), was.until(), was.notes(), true)
                : was;
    }

    /// Returns whether the instance's image differs from the current image.
    boolean isOutdated() {
        return image != cloud.image();
    }

    boolean exists() {
        return latest().standing() != Status.ENDED;
    }

    boolean isOn() {
        return latest().standing() == Status.RUNNING;
    }

    boolean hangs() {
        return hangs;
    }

    /// Returns whether the instance can serve its user.
    boolean works() {
        return isReady() && !(ownershipRecord.whose() instanceof Ownership.Retired);
    }

    private boolean isReady() {
        return isOn() && !hangs && cloud.now() >= readyAt;
    }

    /// Returns whether the agent responds to pool managers, even if only to report that it is not ready.
    boolean answers() {
        return isReady() || isEarly && isOn() && ownershipRecord.whose() instanceof Ownership.Preparing;
    }

    long highestEpoch() {
        return highestEpoch;
    }

    /// Returns one state for each time that the instance stopped or was terminated.
    List<RentedMachine> runs() {
        Map<Instant, RentedMachine> runs = new LinkedHashMap<>();
        for (Snapshot snapshot : history)
            if (snapshot.machine().until().isPresent())
                runs.put(snapshot.machine().began(), snapshot.machine());
        return List.copyOf(runs.values());
    }

    Ownership ownership() {
        return ownershipRecord.whose();
    }

    Notes notes() {
        return latest().notes();
    }

    RentedMachine machine() {
        return latest();
    }

    void hang() {
        hangs = true;
    }

    void write(Notes notes) {
        RentedMachine now = latest();
        if (exists()) change(now.standing(), now.until(), notes);
    }

    void end() {
        if (!exists()) return;
        RentedMachine now = latest();
        change(Status.ENDED, Optional.of(now.until().orElse(cloud.time())), now.notes());
    }

    void start() {
        if (latest().standing() != Status.STOPPED) return;
        startedAt = cloud.time();
        change(Status.RUNNING, Optional.empty(), latest().notes());
        boot();
    }

    /// Records user input.
    void used() {
        lastInput = cloud.now();
    }

    ActivitySignals use() {
        if (heldSince < 0) return new ActivitySignals(Duration.ZERO, Duration.ZERO, 0, false, 0);
        Duration age = passed(heldSince);
        return new ActivitySignals(age, lastInput < 0 ? age : passed(lastInput), 0, false, 0);
    }

    private Duration passed(long since) {
        return Duration.ofNanos((cloud.now() - since) * 1000);
    }

    /// Handles a pool manager's command. Returns empty if the command's epoch is outdated.
    Optional<Ownership> handleOrder(long epoch, MachineOrder machineOrder) {
        OwnershipRecord.Step step = ownershipRecord.on(epoch, machineOrder, use());
        if (step.response().isPresent() && epoch < highestEpoch)
            throw new InvariantViolation(
                    "P13",
                    token + " accepted an outdated command: the command has epoch " + epoch
                            + ", but the machine had already seen epoch " + highestEpoch);
        highestEpoch = Math.max(highestEpoch, epoch);
        if (step.next().whose() instanceof Ownership.Retired && works()) cloud.world.invariants.ending(this);
        boolean isNew = !(ownershipRecord.whose() instanceof Ownership.Held)
                && step.next().whose() instanceof Ownership.Held;
        if (isNew) heldSince = cloud.now();
        boolean switchesOff = !ownershipRecord.whose().equals(step.next().whose())
                && step.next().whose() instanceof Ownership.Resting;
        ownershipRecord = step.next();
        if (switchesOff) cloud.world.scheduler.scheduleAfter(5 * PoolScenario.SECOND, this::switchOff);
        return step.response();
    }

    private void switchOff() {
        if (isOn() && !hangs) change(Status.STOPPED, Optional.of(cloud.time()), latest().notes());
    }
}
