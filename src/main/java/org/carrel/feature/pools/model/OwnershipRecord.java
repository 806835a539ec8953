package org.carrel.feature.pools.model;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.user.UserId;

/// The authoritative record of who owns a pool machine. The machine's agent stores the record on disk. Cloud provider
/// tags would not be safe: two pool managers could each write a different user, and each read back its own value.
///
/// Several pool managers may send commands concurrently. Each command carries its manager's epoch, which is higher for
/// a newer manager. The agent refuses commands from earlier epochs.
/// @param epoch the highest epoch that the agent has seen
public record OwnershipRecord(long epoch, Ownership whose) {
    /// If a machine is not ready this long after booting, it retires itself and can never be assigned to a user. A
    /// pool manager can therefore safely abandon it, even while other managers are active.
    public static final Duration READY_TIMEOUT = Duration.ofMinutes(10);

    public static final OwnershipRecord FRESH = new OwnershipRecord(0, new Ownership.Preparing());

    /// @param response the machine's ownership, or empty if a newer pool manager has replaced the sender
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
