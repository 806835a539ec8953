package org.carrel.feature.pools.arena;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;
import org.carrel.support.FakePools;

/// Presents two fake pools through one interface, as a cluster does.
record TwoPools(FakePools one, FakePools other) implements Pools {
    private FakePools named(String pool) throws IOException {
        return other.all().pools().getFirst().rules().name().equals(pool) ? other : one;
    }

    @Override
    public Listing all() throws IOException {
        Listing first = one.all();
        List<Pool> both =
                Stream.of(first, other.all()).flatMap(it -> it.pools().stream()).toList();
        return new Listing(both, first.unreachable());
    }

    @Override
    public Wanted requestMachine(String pool, UserId user) throws IOException {
        return named(pool).requestMachine(pool, user);
    }

    @Override
    public void releaseMachine(String pool, UserId user) throws IOException {
        named(pool).releaseMachine(pool, user);
    }

    @Override
    public void used(String pool, UserId user) {
        one.used(pool, user);
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max) throws IOException {
        named(pool).resize(pool, minFree, max);
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException {
        named(pool).drain(pool, draining);
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException {
        named(pool).retire(pool, slot, now);
    }
}
