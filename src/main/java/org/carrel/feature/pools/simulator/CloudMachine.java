package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.simulation.Violation;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;

/// A machine of the simulated engine, with the agent inside it. What the engine shows of it is how it was some time
/// ago.
final class CloudMachine {
    private record Shown(long at, RentedMachine machine) {}

    final SlotToken token;
    final Optional<UserId> bound;
    private final int image;
    private final Cloud cloud;
    private final List<Shown> history = new ArrayList<>();
    /// it never gets ready, or is ready no more, though it runs
    private boolean hangs;
    /// the agent inside answers before the machine is ready
    private final boolean isEarly;
    private OwnershipRecord book = OwnershipRecord.FRESH;
    private long readyAt;
    private long highest;
    private Instant began;
    private long heldSince = -1;
    private long lastInput = -1;

    CloudMachine(Cloud cloud, SlotToken token, Optional<UserId> bound, boolean hangs) {
        this.cloud = cloud;
        this.token = token;
        this.bound = bound;
        this.image = cloud.image();
        this.hangs = hangs;
        this.isEarly = cloud.world.random.nextBoolean();
        this.began = cloud.time();
        change(Standing.RUNNING, Optional.empty(), new Notes(false, bound));
        boot();
    }

    /// ready a minute to three later, seldom much later
    private void boot() {
        long start = cloud.now();
        boolean isLate = cloud.world.random.nextInt(10) == 0 && !cloud.world.isCalm();
        long takes = cloud.world.random.nextLong(isLate ? 540 : 60, isLate ? 720 : 180) * PoolScenario.SECOND;
        readyAt = start + takes;
        book = book.booted();
        cloud.world.agenda.in(takes, () -> {
            if (readyAt != start + takes || !isOn() || hangs) return;
            book = book.ready(Duration.ofNanos(takes * 1000), bound);
            if (book.whose() instanceof Ownership.Held) heldSince = cloud.now();
        });
    }

    private RentedMachine latest() {
        return history.getLast().machine();
    }

    private void change(Standing standing, Optional<Instant> until, Notes notes) {
        history.add(new Shown(cloud.now(), new RentedMachine(token, standing, began, until, notes, false)));
    }

    /// As it was at a time; empty when it wasn't there yet, or ended so long before that nobody remembers it.
    Optional<RentedMachine> shown(long at, long remembered) {
        for (int i = history.size() - 1; i >= 0; i--) {
            Shown shown = history.get(i);
            if (shown.at() > at) continue;
            boolean isForgotten = shown.machine().standing() == Standing.ENDED && shown.at() + remembered < at;
            return isForgotten ? Optional.empty() : Optional.of(compared(shown.machine()));
        }
        return Optional.empty();
    }

    private RentedMachine compared(RentedMachine was) {
        return isOutdated()
                ? new RentedMachine(token, was.standing(), was.began(), was.until(), was.notes(), true)
                : was;
    }

    /// It was launched with another image than today's.
    boolean isOutdated() {
        return image != cloud.image();
    }

    boolean isThere() {
        return latest().standing() != Standing.ENDED;
    }

    boolean isOn() {
        return latest().standing() == Standing.RUNNING;
    }

    boolean hangs() {
        return hangs;
    }

    /// It answers its user.
    boolean works() {
        return isReady() && !(book.whose() instanceof Ownership.Retired);
    }

    private boolean isReady() {
        return isOn() && !hangs && cloud.now() >= readyAt;
    }

    /// The agent inside answers managers, if only that it isn't ready.
    boolean answers() {
        return isReady() || isEarly && isOn() && book.whose() instanceof Ownership.Preparing;
    }

    long highest() {
        return highest;
    }

    /// How it was each time it was switched off or ended.
    List<RentedMachine> runs() {
        Map<Instant, RentedMachine> runs = new LinkedHashMap<>();
        for (Shown shown : history)
            if (shown.machine().until().isPresent()) runs.put(shown.machine().began(), shown.machine());
        return List.copyOf(runs.values());
    }

    Ownership whose() {
        return book.whose();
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
        if (isThere()) change(now.standing(), now.until(), notes);
    }

    void end() {
        if (!isThere()) return;
        RentedMachine now = latest();
        change(Standing.ENDED, Optional.of(now.until().orElse(cloud.time())), now.notes());
    }

    void start() {
        if (latest().standing() != Standing.STOPPED) return;
        began = cloud.time();
        change(Standing.RUNNING, Optional.empty(), latest().notes());
        boot();
    }

    /// Its user types.
    void used() {
        lastInput = cloud.now();
    }

    UseSignals use() {
        if (heldSince < 0) return new UseSignals(Duration.ZERO, Duration.ZERO, 0, false, 0);
        Duration age = passed(heldSince);
        return new UseSignals(age, lastInput < 0 ? age : passed(lastInput), 0, false, 0);
    }

    private Duration passed(long since) {
        return Duration.ofNanos((cloud.now() - since) * 1000);
    }

    /// @return empty: the order is of an earlier epoch
    Optional<Ownership> told(long epoch, MachineOrder machineOrder) {
        OwnershipRecord.Step step = book.on(epoch, machineOrder, use());
        if (step.told().isPresent() && epoch < highest)
            throw new Violation(
                    "P13",
                    token + " accepted an outdated command: the command has epoch " + epoch
                            + ", but the machine had already seen epoch " + highest);
        highest = Math.max(highest, epoch);
        if (step.next().whose() instanceof Ownership.Retired && works()) cloud.world.invariants.ending(this);
        boolean isNew = !(book.whose() instanceof Ownership.Held) && step.next().whose() instanceof Ownership.Held;
        if (isNew) heldSince = cloud.now();
        boolean switchesOff =
                !book.whose().equals(step.next().whose()) && step.next().whose() instanceof Ownership.Resting;
        book = step.next();
        if (switchesOff) cloud.world.agenda.in(5 * PoolScenario.SECOND, this::switchOff);
        return step.told();
    }

    private void switchOff() {
        if (isOn() && !hangs) change(Standing.STOPPED, Optional.of(cloud.time()), latest().notes());
    }
}
