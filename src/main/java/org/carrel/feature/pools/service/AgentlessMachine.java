package org.carrel.feature.pools.service;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine.Found;

/// Answers for machines without an agent inside. Each was launched for one user, so there is nothing to give
/// away: it is that user's as soon as its web server answers. How long it is unused is known from what gateways
/// carried there; a computation of which no page hears isn't seen.
final class AgentlessMachine implements MachineAgent {
    private final LastUses lastUses;
    private final InstantSource time;

    AgentlessMachine(LastUses lastUses, InstantSource time) {
        this.lastUses = lastUses;
        this.time = time;
    }

    @Override
    public PoolEvent tell(Found machine, long epoch, MachineOrder machineOrder) {
        SlotToken token = machine.machine().token();
        Optional<UserId> holder = machine.machine().notes().holder();
        boolean answers = machine.web().filter(WebPort::answers).isPresent();
        boolean wasReady = machine.machine().notes().ready();
        UseSignals use = use(machine);
        if (machineOrder instanceof MachineOrder.Retire retire)
            return new PoolEvent.Answered(token, retired(retire, holder, wasReady || answers, use), use);
        if (!answers || holder.isEmpty())
            return wasReady
                    ? new PoolEvent.Silent(token)
                    : new PoolEvent.Answered(token, new Ownership.Preparing(), use);
        return new PoolEvent.Answered(token, new Ownership.Held(holder.get()), use);
    }

    /// As `OwnershipRecord` would.
    private static Ownership retired(
            MachineOrder.Retire machineOrder, Optional<UserId> holder, boolean isReady, UseSignals use) {
        if (holder.isEmpty() || !isReady) return new Ownership.Retired();
        boolean isMeant = machineOrder.holder().equals(holder);
        return isMeant && use.sinceInput().compareTo(machineOrder.unused()) >= 0
                ? new Ownership.Retired()
                : new Ownership.Held(holder.get());
    }

    /// As gateways saw it.
    UseSignals use(Found machine) {
        Instant now = time.instant();
        Duration age = machine.ready()
                .map(since -> positive(Duration.between(since, now)))
                .orElse(Duration.ZERO);
        Duration sinceInput = Stream.concat(
                        machine.used().stream(), lastUses.last(machine.machine().token()).stream())
                .map(at -> positive(Duration.between(at, now)))
                .min(Duration::compareTo)
                .orElse(age);
        return new UseSignals(age, sinceInput, 0, false, 0);
    }

    private static Duration positive(Duration time) {
        return time.isNegative() ? Duration.ZERO : time;
    }
}
