package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Threads;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.PoolMessages.Operation;
import org.carrel.feature.pools.service.PoolMessages.Request;
import org.carrel.feature.pools.service.PoolMessages.Response;
import org.carrel.peer.rpc.RemoteNode;
import org.jspecify.annotations.Nullable;

/// A client for the pools that another node manages.
public record RemotePools(RemoteNode node) implements Pools {
    /// This timeout is long because the pool's manager may first have to find a user's existing machine again.
    private static final Duration TIMEOUT = Duration.ofSeconds(25);
    /// This timeout is short because listing all pools waits for every node that manages a pool.
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

    private Response send(Request request) throws IOException, InterruptedException {
        return PoolMessages.read(
                node.call(PoolCalls.POOLS, request, request.what() == Operation.ALL ? LIST_TIMEOUT : TIMEOUT));
    }

    private <T> T requirePresent(@Nullable T value) throws IOException {
        if (value == null) throw new IOException("the node's response is missing the requested data");
        return value;
    }

    @Override
    public Listing all() throws IOException, InterruptedException {
        Response response = send(new Request(Operation.ALL, null, null, null, null, false));
        return new Listing(requirePresent(response.pools()), List.of());
    }

    @Override
    public Wanted requestMachine(String pool, UserId user) throws IOException, InterruptedException {
        return requirePresent(send(Request.of(Operation.WANT, pool, user)).wanted());
    }

    @Override
    public void releaseMachine(String pool, UserId user) throws IOException, InterruptedException {
        send(Request.of(Operation.GIVE_BACK, pool, user));
    }

    /// Reports the activity asynchronously. A lost report is harmless, because the next activity is reported again.
    @Override
    public void used(String pool, UserId user) {
        Threads.start("used", () -> {
            try {
                send(Request.of(Operation.USED, pool, user));
            } catch (IOException | IllegalArgumentException ignored) {
                // Ignored, because the next synchronous request reports the failure.
            }
        });
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        send(new Request(Operation.RESIZE, pool, null, minFree.orElse(null), max.orElse(null), false));
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException, InterruptedException {
        send(new Request(Operation.DRAIN, pool, null, null, null, draining));
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException, InterruptedException {
        send(new Request(Operation.RETIRE, pool, null, null, slot, now));
    }
}
