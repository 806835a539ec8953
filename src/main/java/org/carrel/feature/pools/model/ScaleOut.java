package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Stopped;

/// Launches the machines that a pool needs, subject to the rate limit, the backoff and the spending limit.
final class ScaleOut {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final PoolRules rules;
    private final SlotTransitions slots;
    private final CircuitBreaker circuitBreaker;
    private final LaunchBackoff launchBackoff;
    private final LongSupplier spent;
    /// When the cloud provider's latest list of machines was requested. A slot gets a new machine only if that list
    /// is recent enough to show the slot's earlier launches; see `EngineGuarantees`.
    private final Instant listedAt;
    private final Instant now;
    private final List<Instant> launches;

    /// @param spent supplies this month's cost, in millionths of the currency unit
    /// @param launches the times of the launches in the last minute
    ScaleOut(
            PoolRules rules,
            SlotTransitions slots,
            CircuitBreaker circuitBreaker,
            LaunchBackoff launchBackoff,
            LongSupplier spent,
            Instant listedAt,
            List<Instant> launches,
            Instant now) {
        this.rules = rules;
        this.slots = slots;
        this.circuitBreaker = circuitBreaker;
        this.launchBackoff = launchBackoff;
        this.spent = spent;
        this.listedAt = listedAt;
        this.now = now;
        this.launches = new ArrayList<>(launches);
        this.launches.removeIf(at -> !at.plus(MINUTE).isAfter(now));
    }

    List<Instant> launches() {
        return launches;
    }

    /// @param wanted one element per machine to launch, containing its user or empty for a warm machine
    /// @return the reason why not all machines were launched, if any
    Optional<Message> launch(List<Optional<UserId>> wanted) {
        for (Optional<UserId> bound : wanted) {
            Optional<Message> pauseReason = pauseReason();
            if (pauseReason.isPresent()) return pauseReason;
            Optional<Slot> stopped = bound.isPresent() ? Optional.empty() : stopped();
            Optional<Slot> slot = stopped.or(() -> empty(bound));
            if (slot.isEmpty())
                return Optional.of(
                        Message.of("machine.all-in-use", "all {count} machines in the pool are in use", rules.max()));
            if (slot.get().state() instanceof Stopped rested) slots.start(slot.get(), rested);
            else slots.launch(slot.get(), bound);
            launches.add(now);
        }
        return Optional.empty();
    }

    private Optional<Slot> stopped() {
        return slotsInState(Stopped.class).findFirst();
    }

    /// Selects an empty slot for a launch, in this order of preference:
    /// * a slot whose last launch was refused for the same user
    /// * a slot without a refused launch
    /// * a slot whose last launch was refused for another user
    private Optional<Slot> empty(Optional<UserId> bound) {
        return slotsInState(Empty.class)
                .filter(slot -> isGenerationStable(slot.number()))
                .min(Comparator.comparingInt(slot ->
                        slot.refusedFor().isEmpty() ? 1 : slot.refusedFor().equals(bound) ? 0 : 2));
    }

    private Stream<Slot> slotsInState(Class<? extends SlotState> state) {
        return slots.all().stream().filter(slot -> slot.number() <= rules.max() && state.isInstance(slot.state()));
    }

    /// Returns whether all pool managers would compute the same generation number for the slot's next machine. They
    /// can disagree around the time when the slot's numbering restarts; see `EngineGuarantees`.
    private boolean isGenerationStable(int slot) {
        EngineGuarantees engine = rules.engine();
        return engine.isSettled(slot, listedAt) && engine.roundOf(slot, listedAt) == engine.roundOf(slot, now);
    }

    private Optional<Message> pauseReason() {
        if (launches.size() >= rules.pace().launches())
            return Optional.of(Message.of(
                    "machine.launch-limit",
                    "{count} machines were launched in the last minute, which is the limit",
                    rules.pace().launches()));
        return launchBackoff
                .pauseReason(now)
                .or(() -> circuitBreaker.pauseReason(count(true), now))
                .or(this::checkSpendingLimit);
    }

    /// Returns a message if the monthly spending limit forbids another launch. The remaining budget must cover one
    /// hour for the new machine and for every running machine.
    private Optional<Message> checkSpendingLimit() {
        if (rules.cost().ceiling().isEmpty()) return Optional.empty();
        long ceiling = rules.cost().ceiling().get();
        long already = spent.getAsLong();
        if (already + (count(false) + 1) * rules.cost().hour() <= ceiling) return Optional.empty();
        return Optional.of(Message.of(
                "machine.budget",
                "usage this month has cost {cost} of the {max} allowed, and running machines"
                        + " need the rest. Raise the pool's ceiling or wait until next month",
                Spending.formatMoney(already),
                Spending.formatMoney(ceiling)));
    }

    private int count(boolean onlyUnready) {
        return (int) slots.all().stream()
                .filter(slot -> switch (slot.state()) {
                    case SlotState.Launching _ -> true;
                    case SlotState.Booting booting -> booting.isOurs() || !onlyUnready;
                    case Empty _, Stopped _ -> false;
                    default -> !onlyUnready;
                })
                .count();
    }
}
