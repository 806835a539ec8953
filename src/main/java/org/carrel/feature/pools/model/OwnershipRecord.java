package org.carrel.feature.pools.model;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.user.UserId;

/// The authoritative record of who owns a pool machine, which the machine's agent stores on its disk. Provider tags
/// cannot serve this purpose, because two managers could each write their user's name and read it back.
///
/// Any number of managers may send commands concurrently. A command is refused if the agent has already seen a later
/// epoch.
/// @param epoch the latest manager epoch that the agent has seen
public record OwnershipRecord(long epoch, Ownership whose) {
    /// A machine that takes longer than this to become ready after booting retires itself. A manager can therefore
    /// abandon such a machine without the risk that another manager has just assigned it to a user.
    public static final Duration READY_TIMEOUT = Duration.ofMinutes(10);

    public static final OwnershipRecord FRESH = new OwnershipRecord(0, new Ownership.Preparing());

    /// @param response the response, or empty if the command came from an earlier epoch
    public record Step(OwnershipRecord next, Optional<Ownership> response) {}

    /// Returns the record after the machine has been restarted.
    public OwnershipRecord booted() {
        return whose instanceof Ownership.Resting ? new OwnershipRecord(epoch, new Ownership.Preparing()) : this;
    }

    /// Returns the record after the initial test session has responded.
    /// @param bound the user for whom the machine was launched, if any
    public OwnershipRecord ready(Duration sinceBoot, Optional<UserId> bound) {
        if (!(whose instanceof Ownership.Preparing)) return this;
        if (sinceBoot.compareTo(READY_TIMEOUT) > 0) return new OwnershipRecord(epoch, new Ownership.Retired());
        return new OwnershipRecord(
                epoch, bound.<Ownership>map(Ownership.Held::new).orElse(new Ownership.Free()));
    }

    /// Returns the record after the provider has announced that it will reclaim the machine. The machine can no
    /// longer be assigned to a user.
    public OwnershipRecord reclaimed() {
        return whose instanceof Ownership.Held ? this : new OwnershipRecord(epoch, new Ownership.Retired());
    }

    public Step on(long managerEpoch, MachineOrder machineOrder, ActivitySignals use) {
        if (managerEpoch < epoch) return new Step(this, Optional.empty());
        Ownership now = switch (machineOrder) {
            case MachineOrder.Query() -> whose;
            case MachineOrder.Claim(var user) -> whose instanceof Ownership.Free ? new Ownership.Held(user) : whose;
            case MachineOrder.Retire retire -> retired(retire, use);
        };
        return new Step(new OwnershipRecord(managerEpoch, now), Optional.of(now));
    }

    private Ownership retired(MachineOrder.Retire machineOrder, ActivitySignals use) {
        return switch (whose) {
            case Ownership.Free() -> machineOrder.rests() ? new Ownership.Resting() : new Ownership.Retired();
            case Ownership.Held held -> {
                boolean isExpectedUser =
                        machineOrder.holder().filter(held.user()::equals).isPresent();
                boolean isUnused = use.sinceInput().compareTo(machineOrder.unused()) >= 0
                        && use.sinceBusy().compareTo(machineOrder.unused()) >= 0;
                yield isExpectedUser && isUnused ? new Ownership.Retired() : held;
            }
            case Ownership.Preparing(), Ownership.Resting(), Ownership.Retired() ->
                machineOrder.rests() ? whose : new Ownership.Retired();
        };
    }
}
