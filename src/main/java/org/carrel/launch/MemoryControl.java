package org.carrel.launch;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.session.Handle;

/// The capability of a launcher that can measure, cap and page out its workloads' memory (docs/adr/0098). The
/// readings cost a few small files each. Any method may block, because a first call asks another process.
public interface MemoryControl {
    /// Returns whether this launcher measures workloads and enforces `ResourceLimits.capBytes` on this machine.
    boolean canCap();

    /// Returns the swap space for [#pageOut], or `SwapSpace.NONE` if workloads cannot be paged out now.
    SwapSpace swap();

    /// Returns empty if the workload has no cgroup that accounts for memory.
    Optional<MemoryUse> memoryUse(Handle handle) throws IOException;

    /// Returns the use of all workloads under the node's cap, whichever launcher started them. The kernel swaps,
    /// and then kills, when the resident part reaches the cap.
    MemoryUse cappedUse();

    /// Moves a workload's memory to swap, until nothing more moves or two minutes have passed. The workload keeps
    /// running, and the kernel brings back each page that it touches. Waking therefore needs no call.
    /// @param isWanted checked about five times a second. The method returns as soon as the result is false
    /// @throws IOException if this workload cannot be paged out
    void pageOut(Handle handle, BooleanSupplier isWanted) throws IOException, InterruptedException;
}
