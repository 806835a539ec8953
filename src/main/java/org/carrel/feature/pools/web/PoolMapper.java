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
import org.jspecify.annotations.Nullable;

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
                count(pool, SlotState.Ready.class),
                count(pool, SlotState.Assigned.class),
                pool.plan().sentence(),
                pool.draining(),
                toCurrencyUnits(pool.spent()),
                pool.rules().cost().ceiling().map(PoolMapper::toCurrencyUnits).orElse(null),
                pool.slots().stream().map(PoolMapper::info).toList());
    }

    private static int count(Pool pool, Class<? extends SlotState> state) {
        return (int) pool.slots().stream()
                .map(Place::state)
                .filter(state::isInstance)
                .count();
    }

    private static double toCurrencyUnits(long millionths) {
        return millionths / 1e6;
    }

    private static SlotInfo info(Place place) {
        return switch (place.state()) {
            case SlotState.Empty _, SlotState.Stopped _ -> info(place, null, Optional.empty(), null);
            case SlotState.Launching launching -> info(place, launching.since(), launching.bound(), null);
            case SlotState.Booting booting -> {
                String notOurs = place.machine().isPresent() ? FOREIGN_MACHINE_MESSAGE : BLOCKED_SLOT_MESSAGE;
                yield info(place, booting.since(), booting.bound(), booting.isOurs() ? null : notOurs);
            }
            case SlotState.Ready ready -> info(place, ready.since(), Optional.empty(), null);
            case SlotState.Offered offered -> info(place, offered.since(), Optional.of(offered.to()), null);
            case SlotState.Assigned assigned -> {
                String reason = assigned.verdict().reason();
                yield info(place, assigned.since(), Optional.of(assigned.user()), reason.isEmpty() ? null : reason);
            }
            case SlotState.Draining draining -> info(place, draining.since(), draining.user(), draining.why());
            case SlotState.Terminating terminating -> info(place, null, Optional.empty(), terminating.why());
        };
    }

    private static SlotInfo info(Place place, @Nullable Instant since, Optional<UserId> user, @Nullable String reason) {
        return new SlotInfo(
                place.number(),
                place.state().word(),
                since,
                user.map(UserId::value).orElse(null),
                reason,
                place.machine().map(MachineDetails::id).orElse(null),
                place.machine().map(MachineDetails::type).orElse(null),
                place.machine().map(MachineDetails::began).orElse(null));
    }
}
