package org.carrel.session.agent;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.session.Handle;
import org.carrel.launch.MemoryControl;

/// The swap space of a `FakeMachine`, on which each session holds 50 MiB.
final class FakeSwap implements MemoryControl {
    static final long SESSION_BYTES = 50L << 20;

    final Set<Handle> pagedOut = ConcurrentHashMap.newKeySet();
    final AtomicInteger pageOuts = new AtomicInteger();
    volatile SwapSpace space = new SwapSpace(1000L << 20, 1000L << 20);
    volatile boolean canCap;
    volatile MemoryUse cappedUse = MemoryUse.NONE;
    /// What a page-out leaves in RAM.
    volatile long lockedBytes;
    volatile boolean fails;
    volatile boolean isSlow;

    @Override
    public boolean canCap() {
        return canCap;
    }

    @Override
    public SwapSpace swap() {
        return space;
    }

    @Override
    public Optional<MemoryUse> memoryUse(Handle handle) {
        return Optional.of(
                pagedOut.contains(handle)
                        ? new MemoryUse(lockedBytes, SESSION_BYTES - lockedBytes)
                        : new MemoryUse(SESSION_BYTES, 0));
    }

    @Override
    public MemoryUse cappedUse() {
        return cappedUse;
    }

    @Override
    public void pageOut(Handle handle, BooleanSupplier isWanted) throws IOException, InterruptedException {
        pageOuts.incrementAndGet();
        if (fails) throw new IOException("the session has no memory cgroup");
        while (isSlow && isWanted.getAsBoolean()) Thread.sleep(1);
        pagedOut.add(handle);
    }
}
