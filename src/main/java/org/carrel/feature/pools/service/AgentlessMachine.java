package org.carrel.feature.pools.service;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.PoolEvent;

/// Responds to commands on behalf of machines that do not run the Carrel agent. Such a machine is launched for one
/// user, and is assigned as soon as its web server responds. Idle time is derived from gateway traffic, so a
/// computation that causes no traffic is not detected.
record AgentlessMachine(MachineActivity lastUses, InstantSource time) implements MachineAgent {

    @Override
    public PoolEvent send(Found machine, long epoch, MachineOrder machineOrder) {
        SlotToken token = machine.machine().token();
        Optional<UserId> holder = machine.machine().notes().holder();
        boolean isResponding =
                machine.web().filter(WebServerProbe::isResponding).isPresent();
        boolean wasReady = machine.machine().notes().ready();
        ActivitySignals use = use(machine);
        if (machineOrder instanceof MachineOrder.Retire retire)
            return new PoolEvent.Answered(token, retired(retire, holder, wasReady || isResponding, use), use);
        if (!isResponding || holder.isEmpty())
            return wasReady
                    ? new PoolEvent.TimedOut(token)
                    : new PoolEvent.Answered(token, new Ownership.Preparing(), use);
        return new PoolEvent.Answered(token, new Ownership.Held(holder.get()), use);
    }

    /// Handles a retire command in the same way as `OwnershipRecord`.
    private static Ownership retired(
            MachineOrder.Retire machineOrder, Optional<UserId> holder, boolean isReady, ActivitySignals use) {
        if (holder.isEmpty() || !isReady) return new Ownership.Retired();
        boolean isExpectedHolder = machineOrder.holder().equals(holder);
        return isExpectedHolder && use.sinceInput().compareTo(machineOrder.unused()) >= 0
                ? new Ownership.Retired()
                : new Ownership.Held(holder.get());
    }

    /// Returns the machine's activity, as observed by the gateways.
    ActivitySignals use(Found machine) {
        Instant now = time.instant();
        Duration age = machine.ready()
                .map(since -> nonNegative(Duration.between(since, now)))
                .orElse(Duration.ZERO);
        Duration sinceInput = Stream.concat(
                        machine.used().stream(), lastUses.last(machine.machine().token()).stream())
                .map(at -> nonNegative(Duration.between(at, now)))
                .min(Duration::compareTo)
                .orElse(age);
        return new ActivitySignals(age, sinceInput, 0, false, 0);
    }

    private static Duration nonNegative(Duration time) {
        return time.isNegative() ? Duration.ZERO : time;
    }
}
