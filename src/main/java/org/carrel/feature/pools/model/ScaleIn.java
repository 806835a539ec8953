package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Draining;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.pools.model.SlotState.Stopped;

/// Removes free machines after the pool has had too many for a while. These limits apply:
/// * No machine is removed while users are expected or during a surge of arrivals.
/// * Only machines above a minimum age are removed.
/// * At most a tenth of the pool is removed at once.
///
/// Machines with outdated settings are removed one at a time, each after its replacement is ready.
///
/// A machine's agent must agree to its removal. The agent refuses if another pool manager has just assigned the machine
/// to a user.
final class ScaleIn {
    private ScaleIn() {}

    /// @param outdated the machines that were launched with settings that have since changed
    /// @param surplusSince the time since which there have been too many free machines
    /// @return the new value of `surplusSince`
    static Optional<Instant> step(
            PoolRules rules,
            SlotTransitions slots,
            ScalingTarget scalingTarget,
            int waiting,
            Set<SlotToken> outdated,
            Optional<Instant> surplusSince,
            Instant now) {
        drainExcessSlots(rules, slots);
        drainOneOutdated(slots, outdated, waiting + scalingTarget.warm());
        List<Slot> free = free(slots);
        int tooMany = free.size() - waiting - scalingTarget.warm();
        if (tooMany <= 0) startSurplusStopped(rules, slots, outdated, now);
        if (tooMany <= 0 || scalingTarget.blocksScaleIn()) return Optional.empty();
        Instant since = surplusSince.orElse(now);
        if (since.plus(rules.pace().scaleDelay()).isAfter(now)) return Optional.of(since);
        free.stream()
                .filter(slot -> isOlder(slot, rules.pace().ageAtLeast(), now))
                .sorted(Comparator.comparingInt(Slot::number).reversed())
                .limit(Math.max(0, Math.min(tooMany, maxConcurrentRemovals(slots) - leaving(slots))))
                .forEach(slot -> release(
                        rules,
                        slots,
                        slot,
                        "the pool had " + tooMany + " more " + (tooMany == 1 ? "machine" : "machines")
                                + " than it needed for " + DurationFormat.format(Duration.between(since, now))));
        return Optional.of(since);
    }

    /// After the pool was made smaller, immediately retires the free machines whose slot number exceeds the new
    /// maximum.
    private static void drainExcessSlots(PoolRules rules, SlotTransitions slots) {
        for (Slot slot : List.copyOf(slots.all()))
            if (slot.number() > rules.max() && slot.state() instanceof Ready ready)
                slots.drain(ready.token(), "the pool was reduced to " + rules.max() + " slots", Duration.ZERO, false);
    }

    private static void drainOneOutdated(SlotTransitions slots, Set<SlotToken> outdated, int wanted) {
        List<Slot> free = free(slots);
        if (free.size() <= wanted) return;
        free.stream()
                .flatMap(slot -> slot.state() instanceof Ready ready ? Stream.of(ready.token()) : Stream.empty())
                .filter(outdated::contains)
                .findFirst()
                .ifPresent(token ->
                        slots.drain(token, "the machine was launched with outdated settings", Duration.ZERO, false));
    }

    private static List<Slot> free(SlotTransitions slots) {
        return slots.all().stream()
                .filter(slot -> slot.state() instanceof Ready)
                .toList();
    }

    /// Starts one surplus stopped machine, so that it can then be removed like any free machine. If the cloud
    /// provider refuses, the next attempt is delayed.
    ///
    /// Terminating a stopped machine would be unsafe, because another pool manager may be starting it for a user.
    /// Only the machine's running agent can rule that out.
    ///
    /// Assigned machines are skipped, because their users may have stopped them.
    private static void startSurplusStopped(
            PoolRules rules, SlotTransitions slots, Set<SlotToken> outdated, Instant now) {
        if (slots.all().stream().anyMatch(slot -> slot.state() instanceof Booting booting && booting.isOurs())) return;
        int kept = 0;
        for (Slot slot : slots.all())
            if (slot.state() instanceof Stopped stopped
                    && slot.notes().holder().isEmpty()
                    && !slot.contact()
                            .firstSeen()
                            .plus(rules.pace().scaleDelay())
                            .isAfter(now)
                    && (slot.number() > rules.max()
                            || outdated.contains(stopped.token())
                            || ++kept > rules.stopped())) {
                slots.start(slot, stopped);
                return;
            }
    }

    private static void release(PoolRules rules, SlotTransitions slots, Slot slot, String reason) {
        if (!(slot.state() instanceof Ready ready)) return;
        long stoppedCount = slots.all().stream()
                .filter(other -> other.state() instanceof Stopped
                        || other.state() instanceof Draining draining && draining.rests())
                .count();
        slots.drain(ready.token(), reason, Duration.ZERO, stoppedCount < rules.stopped());
    }

    private static boolean isOlder(Slot slot, Duration age, Instant now) {
        return slot.state() instanceof Ready ready && !ready.since().plus(age).isAfter(now);
    }

    private static int maxConcurrentRemovals(SlotTransitions slots) {
        long running = slots.all().stream()
                .filter(slot -> !(slot.state() instanceof Empty || slot.state() instanceof Stopped))
                .count();
        return (int) Math.max(1, running / 10);
    }

    private static int leaving(SlotTransitions slots) {
        return (int) slots.all().stream()
                .filter(slot -> slot.state() instanceof Draining
                        || slot.state() instanceof SlotState.Terminating
                        || slot.state() instanceof Offered)
                .count();
    }
}
