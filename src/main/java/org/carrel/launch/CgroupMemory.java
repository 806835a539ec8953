package org.carrel.launch;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.CgroupWriter.Step;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Controls the memory of processes and of containers through their cgroups. This class is thread-safe.
public final class CgroupMemory implements MemoryControl {
    private static final Duration PAGE_OUT_TIMEOUT = Duration.ofMinutes(2);
    /// A running program keeps bringing some pages back, so paging out ends after some steps without progress.
    /// The lower number applies if the kernel has given up too.
    private static final int MAX_STALLS = 20;
    private static final int MIN_STALLS = 3;
    private static final Duration WRITE_WAIT = Duration.ofMillis(50);
    private static final long MIN_PROGRESS_BYTES = 1L << 20;
    private static final Logger log = LoggerFactory.getLogger(CgroupMemory.class);

    /// Finds the cgroup of a workload.
    public interface Finder {
        Optional<Cgroup> find(Handle handle) throws IOException;
    }

    private final CgroupWriter writer;
    private final boolean isForContainers;
    private final Function<Handle, SessionId> ids;
    private final Finder finder;

    public CgroupMemory(CgroupWriter writer, boolean isForContainers, Function<Handle, SessionId> ids, Finder finder) {
        this.writer = writer;
        this.isForContainers = isForContainers;
        this.ids = ids;
        this.finder = finder;
    }

    @Override
    public boolean canCap() {
        return capGroup(isForContainers).isPresent();
    }

    @Override
    public SwapSpace swap() {
        return capGroup(isForContainers).map(Cgroup::swapSpace).orElse(SwapSpace.NONE);
    }

    @Override
    public Optional<MemoryUse> memoryUse(Handle handle) throws IOException {
        return finder.find(handle).flatMap(Cgroup::use);
    }

    @Override
    public MemoryUse cappedUse() {
        return capGroup(false).flatMap(Cgroup::use).orElse(MemoryUse.NONE);
    }

    @Override
    public void pageOut(Handle handle, BooleanSupplier isWanted) throws IOException, InterruptedException {
        Cgroup cgroup = finder.find(handle).orElseThrow(() -> new IOException("the session has no memory cgroup"));
        long startNanos = System.nanoTime();
        int stalls = 0;
        long lowest = Long.MAX_VALUE;
        while (isWanted.getAsBoolean() && System.nanoTime() - startNanos < PAGE_OUT_TIMEOUT.toNanos()) {
            if (Thread.interrupted()) throw new InterruptedException();
            boolean isFinished = writer.run(Step.PAGE_OUT, ids.apply(handle), cgroup);
            long charged = cgroup.chargedBytes();
            if (charged <= lowest - MIN_PROGRESS_BYTES) {
                lowest = charged;
                stalls = 0;
            } else if (cgroup.isWriting()) {
                // The kernel skips pages that are still on their way to the disk.
                Thread.sleep(WRITE_WAIT);
            } else if (++stalls >= (isFinished ? MIN_STALLS : MAX_STALLS)) return;
        }
    }

    /// See `MemoryAccounting.enforceMemoryLimit`.
    public void enforceLimit(Handle handle) throws IOException {
        Optional<Cgroup> exceeded = finder.find(handle).filter(Cgroup::exceedsLimitThroughSwap);
        if (exceeded.isPresent()) writer.run(Step.ENFORCE_LIMIT, ids.apply(handle), exceeded.get());
    }

    private Optional<Cgroup> capGroup(boolean isForEngine) {
        try {
            return writer.capGroup(isForEngine);
        } catch (IOException e) {
            log.debug("could not find the cgroup of all sessions cause={}", e.toString());
            return Optional.empty();
        }
    }
}
