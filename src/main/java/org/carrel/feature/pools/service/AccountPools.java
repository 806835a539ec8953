package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;

/// The pools as users see them. A machine knows only its user's name, so this class keeps a removed user's
/// machine from a new user with the same name (docs/adr/0136).
/// @param cleared has the key `POOL/ACCOUNT` once the pool has no machine of an earlier account with that name
public record AccountPools(Pools pools, UserRegistry users, ReplicatedMap<Boolean> cleared) implements Pools {
    public static final RecordType<Boolean> TYPE =
            RecordType.of("pool-accounts", Boolean.class, Boolean::logicalOr, UserRegistry.MAX_USERS);

    @Override
    public Wanted requestMachine(String pool, UserId user) throws IOException, InterruptedException {
        if (!isInDoubt(pool, user)) return pools.requestMachine(pool, user);
        Listing listing = pools.all();
        Optional<Pool> found = listing.pools().stream()
                .filter(it -> it.rules().name().equals(pool) && it.isListed())
                .findFirst();
        if (found.isEmpty()) {
            Optional<String> reason = listing.incompleteReason();
            if (reason.isPresent()) throw new IOException(reason.get());
            return pools.requestMachine(pool, user); // Reports that the pool does not exist.
        }
        List<Place> older = found.get().slots().stream()
                .filter(place -> mayPredate(place, user) && mayBeHeldBy(place, user))
                .toList();
        if (older.isEmpty()) {
            cleared.update(key(pool, user), _ -> true);
            cleared.awaitReplication();
            return pools.requestMachine(pool, user);
        }
        if (older.stream().anyMatch(place -> place.state() instanceof SlotState.Assigned))
            pools.releaseMachine(pool, user);
        return new Wanted.Waiting(
                1, Message.of("machine.former-user", "waiting for an earlier user's machine to be released"));
    }

    /// A machine that has not reported to a restarted manager yet may belong to anybody.
    private static boolean mayBeHeldBy(Place place, UserId user) {
        return switch (place.state()) {
            case SlotState.Booting booting -> booting.bound().map(user::equals).orElse(true);
            case SlotState.Draining draining -> draining.user().equals(Optional.of(user));
            default -> place.user().equals(Optional.of(user));
        };
    }

    /// Returns whether another person had this name, and may still have a machine in the pool.
    private boolean isInDoubt(String pool, UserId user) {
        boolean isReused = users.historyOf(user)
                .allIds()
                .anyMatch(id -> users.isRemoved(id) && !users.isAccountOf(user, id) && !id.equals(users.idOf(user)));
        return isReused && cleared.get(key(pool, user)).isEmpty();
    }

    /// Returns whether the machine may be older than the user's account. The age of an account from a users
    /// file is unknown.
    private boolean mayPredate(Place place, UserId user) {
        Instant created = users.user(user)
                .filter(it -> !it.isRemoved() && it.id().derivedGeneration().isEmpty())
                .map(RegisteredUser::since)
                .orElse(Instant.MAX);
        return place.machine().map(it -> !it.began().isAfter(created)).orElse(true);
    }

    private String key(String pool, UserId user) {
        return pool + "/" + users.idOf(user);
    }

    /// Shows a removed user's machine as draining, so that it admits nobody.
    @Override
    public Listing all() throws IOException, InterruptedException {
        Listing all = pools.all();
        return new Listing(all.pools().stream().map(this::withoutFormerUsers).toList(), all.unreachable());
    }

    private Pool withoutFormerUsers(Pool pool) {
        List<Place> slots = pool.slots().stream()
                .map(place -> withoutFormerUser(pool.rules().name(), place))
                .toList();
        return new Pool(
                pool.rules(),
                pool.purpose(),
                pool.minFree(),
                slots,
                pool.plan(),
                pool.spent(),
                pool.draining(),
                pool.isListed());
    }

    private Place withoutFormerUser(String pool, Place place) {
        Optional<UserId> former = place.user().filter(user -> isInDoubt(pool, user) && mayPredate(place, user));
        if (former.isEmpty() || !(place.state() instanceof SlotState.Taken taken)) return place;
        SlotState draining = new SlotState.Draining(
                taken.token(), former, "its user was removed", Duration.ZERO, false, Instant.EPOCH);
        return new Place(place.number(), draining, place.machine());
    }

    @Override
    public void releaseMachine(String pool, UserId user) throws IOException, InterruptedException {
        pools.releaseMachine(pool, user);
    }

    @Override
    public void used(String pool, UserId user) {
        pools.used(pool, user);
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        pools.resize(pool, minFree, max);
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException, InterruptedException {
        pools.drain(pool, draining);
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException, InterruptedException {
        pools.retire(pool, slot, now);
    }
}
