package org.carrel.feature.pools.arena;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;
import org.carrel.support.FakePools;

/// Two pools, as a cluster shows them.
record TwoPools(FakePools one, FakePools other) implements Pools {
    private FakePools named(String pool) throws IOException {
        return other.all().pools().getFirst().rules().name().equals(pool) ? other : one;
    }

    @Override
    public Heard all() throws IOException {
        Heard first = one.all();
        List<Pool> both =
                Stream.of(first, other.all()).flatMap(it -> it.pools().stream()).toList();
        return new Heard(both, first.silent());
    }

    @Override
    public Wanted want(String pool, UserId user) throws IOException {
        return named(pool).want(pool, user);
    }

    @Override
    public void giveBack(String pool, UserId user) throws IOException {
        named(pool).giveBack(pool, user);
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
