package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.DurationFormat;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Draining;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.pools.model.SlotState.Stopped;

/// Lets free machines go that have been too many for a while: never while users are expected or a rush is on, only old
/// ones, and a tenth of the pool at once. Those that were launched with other settings than today's go one by one, each
/// when there is another in its stead. All are asked from inside, so one that another manager gave away stays.
final class ScaleIn {
    private ScaleIn() {}

    /// @param outdated launched with other settings than today's
    /// @param surplus  since when there have been too many
    /// @return the same after this step
    static Optional<Instant> step(
            PoolRules rules,
            SlotTransitions slots,
            ScalingTarget scalingTarget,
            int waiting,
            Set<SlotToken> outdated,
            Optional<Instant> surplus,
            Instant now) {
        beyondTheEnd(rules, slots);
        replace(slots, outdated, waiting + scalingTarget.warm());
        List<Slot> free = free(slots);
        int tooMany = free.size() - waiting - scalingTarget.warm();
        if (tooMany <= 0) wake(rules, slots, outdated, now);
        if (tooMany <= 0 || scalingTarget.isSteady()) return Optional.empty();
        Instant since = surplus.orElse(now);
        if (since.plus(rules.pace().scaleDelay()).isAfter(now)) return Optional.of(since);
        free.stream()
                .filter(slot -> isOlder(slot, rules.pace().ageAtLeast(), now))
                .sorted(Comparator.comparingInt(Slot::number).reversed())
                .limit(Math.max(0, Math.min(tooMany, atOnce(slots) - leaving(slots))))
                .forEach(slot -> letGo(
                        rules,
                        slots,
                        slot,
                        "the pool had " + tooMany + " more " + (tooMany == 1 ? "machine" : "machines")
                                + " than it needed for " + DurationFormat.words(Duration.between(since, now))));
        return Optional.of(since);
    }

    /// The pool was made smaller: what is free beyond its last slot goes at once.
    private static void beyondTheEnd(PoolRules rules, SlotTransitions slots) {
        for (Slot slot : List.copyOf(slots.all()))
            if (slot.number() > rules.max() && slot.state() instanceof Ready ready)
                slots.drain(ready.token(), "the pool was reduced to " + rules.max() + " slots", Duration.ZERO, false);
    }

    private static void replace(SlotTransitions slots, Set<SlotToken> outdated, int wanted) {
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

    /// One that is switched off can't be asked, and another manager may be starting it for somebody. So it is
    /// started, and goes as a free one does; one at a time, and not soon again when the engine refuses. One that
    /// is somebody's stays: its user may have switched it off.
    private static void wake(PoolRules rules, SlotTransitions slots, Set<SlotToken> outdated, Instant now) {
        if (slots.all().stream().anyMatch(slot -> slot.state() instanceof Booting booting && booting.isOurs())) return;
        int kept = 0;
        for (Slot slot : slots.all())
            if (slot.state() instanceof Stopped stopped
                    && slot.notes().holder().isEmpty()
                    && !slot.contact().known().plus(rules.pace().scaleDelay()).isAfter(now)
                    && (slot.number() > rules.max()
                            || outdated.contains(stopped.token())
                            || ++kept > rules.stopped())) {
                slots.start(slot, stopped);
                return;
            }
    }

    private static void letGo(PoolRules rules, SlotTransitions slots, Slot slot, String why) {
        if (!(slot.state() instanceof Ready ready)) return;
        long rested = slots.all().stream()
                .filter(other -> other.state() instanceof Stopped
                        || other.state() instanceof Draining draining && draining.rests())
                .count();
        slots.drain(ready.token(), why, Duration.ZERO, rested < rules.stopped());
    }

    private static boolean isOlder(Slot slot, Duration age, Instant now) {
        return slot.state() instanceof Ready ready && !ready.since().plus(age).isAfter(now);
    }

    private static int atOnce(SlotTransitions slots) {
        long there = slots.all().stream()
                .filter(slot -> !(slot.state() instanceof Empty || slot.state() instanceof Stopped))
                .count();
        return (int) Math.max(1, there / 10);
    }

    private static int leaving(SlotTransitions slots) {
        return (int) slots.all().stream()
                .filter(slot -> slot.state() instanceof Draining
                        || slot.state() instanceof SlotState.Terminating
                        || slot.state() instanceof Offered)
                .count();
    }
}
