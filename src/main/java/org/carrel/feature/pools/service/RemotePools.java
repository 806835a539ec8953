package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.PoolWords.Ask;
import org.carrel.feature.pools.service.PoolWords.Told;
import org.carrel.feature.pools.service.PoolWords.What;
import org.jspecify.annotations.Nullable;

/// Pools that another node manages.
public final class RemotePools implements Pools {
    /// A machine may have to be found again first.
    private static final Duration PATIENCE = Duration.ofSeconds(25);
    /// Who asks for all pools waits for each node that manages some.
    private static final Duration LOOK = Duration.ofSeconds(5);

    private final RemoteNode node;

    public RemotePools(RemoteNode node) {
        this.node = node;
    }

    private Told ask(Ask ask) throws IOException, InterruptedException {
        return PoolWords.read(node.call(PoolCalls.POOLS, ask, ask.what() == What.ALL ? LOOK : PATIENCE));
    }

    private <T> T some(@Nullable T told) throws IOException {
        if (told == null) throw new IOException("the node's response is missing the requested data");
        return told;
    }

    @Override
    public Heard all() throws IOException, InterruptedException {
        return new Heard(
                some(ask(new Ask(What.ALL, null, null, null, null, false)).pools()), List.of());
    }

    @Override
    public Wanted want(String pool, UserId user) throws IOException, InterruptedException {
        return some(ask(Ask.of(What.WANT, pool, user)).wanted());
    }

    @Override
    public void giveBack(String pool, UserId user) throws IOException, InterruptedException {
        ask(Ask.of(What.GIVE_BACK, pool, user));
    }

    /// In its own time: what is lost is told again by the next use.
    @Override
    public void used(String pool, UserId user) {
        Thread.ofVirtual().name("used").start(() -> {
            try {
                ask(Ask.of(What.USED, pool, user));
            } catch (IOException | IllegalArgumentException unheard) {
                // said by whoever asks for something
            } catch (InterruptedException nobodyDoes) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        ask(new Ask(What.RESIZE, pool, null, minFree.orElse(null), max.orElse(null), false));
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException, InterruptedException {
        ask(new Ask(What.DRAIN, pool, null, null, null, draining));
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException, InterruptedException {
        ask(new Ask(What.RETIRE, pool, null, null, slot, now));
    }
}
