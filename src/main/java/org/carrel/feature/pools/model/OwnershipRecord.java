package org.carrel.feature.pools.model;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.UserId;

/// Kept by the agent inside a machine, on its disk: the one place where it is decided whose the machine is. An engine's
/// tags can't do that, since two managers can both write their user's name and both read it.
///
/// Any number of managers may give orders at once; one of an earlier epoch than was heard before is refused.
/// @param epoch the latest heard
public record OwnershipRecord(long epoch, Ownership whose) {
    /// A machine that gets ready later than this after it was switched on is retired, so that a manager who has
    /// given it up needn't fear that another one has just given it away.
    public static final Duration READY_WITHIN = Duration.ofMinutes(10);

    public static final OwnershipRecord FRESH = new OwnershipRecord(0, new Ownership.Preparing());

    /// @param told the answer; empty: the order is of an earlier epoch
    public record Step(OwnershipRecord next, Optional<Ownership> told) {}

    /// The machine was switched on again.
    public OwnershipRecord booted() {
        return whose instanceof Ownership.Resting ? new OwnershipRecord(epoch, new Ownership.Preparing()) : this;
    }

    /// A first session was tried and answers.
    /// @param bound whom the machine was launched for
    public OwnershipRecord ready(Duration sinceBoot, Optional<UserId> bound) {
        if (!(whose instanceof Ownership.Preparing)) return this;
        if (sinceBoot.compareTo(READY_WITHIN) > 0) return new OwnershipRecord(epoch, new Ownership.Retired());
        return new OwnershipRecord(
                epoch, bound.<Ownership>map(Ownership.Held::new).orElse(new Ownership.Free()));
    }

    /// The engine takes the machine back in a moment: nobody is to get it any more.
    public OwnershipRecord doomed() {
        return whose instanceof Ownership.Held ? this : new OwnershipRecord(epoch, new Ownership.Retired());
    }

    public Step on(long by, MachineOrder machineOrder, UseSignals use) {
        if (by < epoch) return new Step(this, Optional.empty());
        Ownership now = switch (machineOrder) {
            case MachineOrder.Ask() -> whose;
            case MachineOrder.Claim(var user) -> whose instanceof Ownership.Free ? new Ownership.Held(user) : whose;
            case MachineOrder.Retire retire -> retired(retire, use);
        };
        return new Step(new OwnershipRecord(by, now), Optional.of(now));
    }

    private Ownership retired(MachineOrder.Retire machineOrder, UseSignals use) {
        return switch (whose) {
            case Ownership.Free() -> machineOrder.rests() ? new Ownership.Resting() : new Ownership.Retired();
            case Ownership.Held held -> {
                boolean isMeant =
                        machineOrder.holder().filter(held.user()::equals).isPresent();
                boolean isUnused = use.sinceInput().compareTo(machineOrder.unused()) >= 0
                        && use.sinceBusy().compareTo(machineOrder.unused()) >= 0;
                yield isMeant && isUnused ? new Ownership.Retired() : held;
            }
            case Ownership.Preparing(), Ownership.Resting(), Ownership.Retired() ->
                machineOrder.rests() ? whose : new Ownership.Retired();
        };
    }
}
