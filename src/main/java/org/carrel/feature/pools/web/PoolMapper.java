package org.carrel.feature.pools.web;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools.Listing;
import org.carrel.feature.pools.service.Pools.Place;
import org.carrel.feature.pools.service.Pools.Pool;

/// Converts pools into their REST representation.
final class PoolMapper {
    private static final String FOREIGN_MACHINE_MESSAGE =
            "this machine was launched by another pool manager or with different settings."
                    + " Check whether anyone is using the machine. If not, terminate the machine";

    private static final String BLOCKED_SLOT_MESSAGE =
            "this pool slot is blocked by an earlier launch request with different parameters. No"
                    + " machine is running for that request. The slot will be free again in a few minutes";

    private PoolMapper() {}

    static PoolsInfo info(Listing responses) {
        return new PoolsInfo(
                responses.pools().stream().map(PoolMapper::info).toList(),
                responses.unreachable().stream().map(NodeName::value).toList());
    }

    static PoolInfo info(Pool pool) {
        return new PoolInfo(
                pool.rules().name(),
                pool.minFree(),
                pool.rules().max(),
                (int) pool.slots().stream()
                        .filter(slot -> slot.state() instanceof SlotState.Ready)
                        .count(),
                (int) pool.slots().stream()
                        .filter(slot -> slot.state() instanceof SlotState.Assigned)
                        .count(),
                pool.plan().sentence(),
                pool.draining(),
                toCurrencyUnits(pool.spent()),
                pool.rules().cost().ceiling().map(PoolMapper::toCurrencyUnits).orElse(null),
                pool.slots().stream().map(PoolMapper::info).toList());
    }

    private static double toCurrencyUnits(long millionths) {
        return millionths / 1e6;
    }

    /// The details of a slot's state, other than the name of the state.
    private record StateDetails(Optional<Instant> since, Optional<UserId> user, Optional<String> reason) {
        static final StateDetails NOTHING = new StateDetails(Optional.empty(), Optional.empty(), Optional.empty());

        static StateDetails of(Instant since, Optional<UserId> user) {
            return new StateDetails(Optional.of(since), user, Optional.empty());
        }
    }

    private static SlotInfo info(Place place) {
        StateDetails details = detailsOf(place.state(), place.machine().isPresent());
        return new SlotInfo(
                place.number(),
                place.state().word(),
                details.since().orElse(null),
                details.user().map(UserId::value).orElse(null),
                details.reason().orElse(null),
                place.machine().map(MachineDetails::id).orElse(null),
                place.machine().map(MachineDetails::type).orElse(null),
                place.machine().map(MachineDetails::began).orElse(null));
    }

    private static StateDetails detailsOf(SlotState state, boolean isListed) {
        return switch (state) {
            case SlotState.Empty _, SlotState.Stopped _ -> StateDetails.NOTHING;
            case SlotState.Launching launching -> StateDetails.of(launching.since(), launching.bound());
            case SlotState.Booting booting ->
                new StateDetails(
                        Optional.of(booting.since()),
                        booting.bound(),
                        booting.isOurs()
                                ? Optional.empty()
                                : Optional.of(isListed ? FOREIGN_MACHINE_MESSAGE : BLOCKED_SLOT_MESSAGE));
            case SlotState.Ready ready -> StateDetails.of(ready.since(), Optional.empty());
            case SlotState.Offered offered -> StateDetails.of(offered.since(), Optional.of(offered.to()));
            case SlotState.Assigned assigned ->
                new StateDetails(
                        Optional.of(assigned.since()),
                        Optional.of(assigned.user()),
                        Optional.of(assigned.verdict().reason()).filter(reason -> !reason.isEmpty()));
            case SlotState.Draining draining ->
                new StateDetails(Optional.of(draining.since()), draining.user(), Optional.of(draining.why()));
            case SlotState.Terminating terminating ->
                new StateDetails(Optional.empty(), Optional.empty(), Optional.of(terminating.why()));
        };
    }
}
