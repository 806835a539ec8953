package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Stopped;
import org.carrel.domain.user.UserId;

/// Launches what is missing, as far as nothing speaks against it.
final class ScaleOut {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final PoolRules rules;
    private final SlotTransitions slots;
    private final CircuitBreaker circuitBreaker;
    private final LaunchBackoff launchBackoff;
    private final LongSupplier spent;
    /// the last list: what was launched before a slot's round turned is in it
    private final Instant listed;
    private final Instant now;
    private final List<Instant> launches;

    /// @param spent    this month, in millionths
    /// @param launches of the last minute
    ScaleOut(
            PoolRules rules,
            SlotTransitions slots,
            CircuitBreaker circuitBreaker,
            LaunchBackoff launchBackoff,
            LongSupplier spent,
            Instant listed,
            List<Instant> launches,
            Instant now) {
        this.rules = rules;
        this.slots = slots;
        this.circuitBreaker = circuitBreaker;
        this.launchBackoff = launchBackoff;
        this.spent = spent;
        this.listed = listed;
        this.now = now;
        this.launches = new ArrayList<>(launches);
        this.launches.removeIf(at -> !at.plus(MINUTE).isAfter(now));
    }

    List<Instant> launches() {
        return launches;
    }

    /// @param wanted one for each machine: the user it is bound to, or nobody
    /// @return why not all of them are launched
    Optional<String> launch(List<Optional<UserId>> wanted) {
        for (Optional<UserId> bound : wanted) {
            Optional<String> hindrance = hindrance();
            if (hindrance.isPresent()) return hindrance;
            Optional<Slot> stopped = bound.isPresent() ? Optional.empty() : stopped();
            Optional<Slot> slot = stopped.or(() -> empty(bound));
            if (slot.isEmpty()) return Optional.of("all " + rules.max() + " machines in the pool are in use");
            if (slot.get().state() instanceof Stopped rested) slots.start(slot.get(), rested);
            else slots.launch(slot.get(), bound);
            launches.add(now);
        }
        return Optional.empty();
    }

    private Optional<Slot> stopped() {
        return ours(Stopped.class).findFirst();
    }

    /// Best the one that was refused for the same user, and last one that was refused for another.
    private Optional<Slot> empty(Optional<UserId> bound) {
        return ours(Empty.class)
                .filter(slot -> mayCount(slot.number()))
                .min(Comparator.comparingInt(
                        slot -> slot.inVain().isEmpty() ? 1 : slot.inVain().equals(bound) ? 0 : 2));
    }

    private Stream<Slot> ours(Class<? extends SlotState> state) {
        return slots.all().stream().filter(slot -> slot.number() <= rules.max() && state.isInstance(slot.state()));
    }

    /// Around the turn of a slot's round others may count differently.
    private boolean mayCount(int slot) {
        EngineGuarantees engine = rules.engine();
        return engine.isSettled(slot, listed) && engine.roundOf(slot, listed) == engine.roundOf(slot, now);
    }

    private Optional<String> hindrance() {
        if (launches.size() >= rules.pace().launches())
            return Optional.of(
                    rules.pace().launches() + " machines were launched in the last minute, which is the limit");
        return launchBackoff
                .hindrance(now)
                .or(() -> circuitBreaker.hindrance(count(true), now))
                .or(this::ceiling);
    }

    /// What runs is paid for another hour before anything new is.
    private Optional<String> ceiling() {
        if (rules.cost().ceiling().isEmpty()) return Optional.empty();
        long ceiling = rules.cost().ceiling().get();
        long already = spent.getAsLong();
        if (already + (count(false) + 1) * rules.cost().hour() <= ceiling) return Optional.empty();
        return Optional.of("usage this month has cost " + Spending.money(already) + " of the " + Spending.money(ceiling)
                + " allowed, and running machines need the rest. Raise"
                + " the pool's ceiling or wait until next month");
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
