package org.carrel.feature.pools.web;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools.Heard;
import org.carrel.feature.pools.service.Pools.Place;
import org.carrel.feature.pools.service.Pools.Pool;
import org.carrel.feature.pools.service.Pools.Rented;

/// What the REST interface says of a pool.
final class PoolMapper {
    private static final String NOT_OURS =
            "this machine was launched by another pool manager or with different settings."
                    + " Check whether anyone is using the machine. If not, terminate the machine";

    private static final String NOT_THERE =
            "this pool slot is blocked by an earlier launch request with different parameters. No"
                    + " machine is running for that request. The slot will be free again in a few minutes";

    private PoolMapper() {}

    static PoolsInfo info(Heard heard) {
        return new PoolsInfo(
                heard.pools().stream().map(PoolMapper::info).toList(),
                heard.silent().stream().map(NodeName::value).toList());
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
                money(pool.spent()),
                pool.rules().cost().ceiling().map(PoolMapper::money).orElse(null),
                pool.slots().stream().map(PoolMapper::info).toList());
    }

    private static double money(long millionths) {
        return millionths / 1e6;
    }

    /// What a state has to tell beyond its word.
    private record Told(Optional<Instant> since, Optional<UserId> user, Optional<String> why) {
        static final Told NOTHING = new Told(Optional.empty(), Optional.empty(), Optional.empty());

        static Told of(Instant since, Optional<UserId> user) {
            return new Told(Optional.of(since), user, Optional.empty());
        }
    }

    private static SlotInfo info(Place place) {
        Told told = told(place.state(), place.machine().isPresent());
        return new SlotInfo(
                place.number(),
                place.state().word(),
                told.since().orElse(null),
                told.user().map(UserId::value).orElse(null),
                told.why().orElse(null),
                place.machine().map(Rented::id).orElse(null),
                place.machine().map(Rented::type).orElse(null),
                place.machine().map(Rented::began).orElse(null));
    }

    private static Told told(SlotState state, boolean isListed) {
        return switch (state) {
            case SlotState.Empty _, SlotState.Stopped _ -> Told.NOTHING;
            case SlotState.Launching launching -> Told.of(launching.since(), launching.bound());
            case SlotState.Booting booting ->
                new Told(
                        Optional.of(booting.since()),
                        booting.bound(),
                        booting.isOurs() ? Optional.empty() : Optional.of(isListed ? NOT_OURS : NOT_THERE));
            case SlotState.Ready ready -> Told.of(ready.since(), Optional.empty());
            case SlotState.Offered offered -> Told.of(offered.since(), Optional.of(offered.to()));
            case SlotState.Assigned assigned ->
                new Told(
                        Optional.of(assigned.since()),
                        Optional.of(assigned.user()),
                        Optional.of(assigned.verdict().reason()).filter(reason -> !reason.isEmpty()));
            case SlotState.Draining draining ->
                new Told(Optional.of(draining.since()), draining.user(), Optional.of(draining.why()));
            case SlotState.Terminating terminating ->
                new Told(Optional.empty(), Optional.empty(), Optional.of(terminating.why()));
        };
    }
}
