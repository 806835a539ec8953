package org.carrel.launch;

import static org.carrel.domain.Require.require;

import java.util.OptionalInt;
import org.carrel.base.MachineMemory;
import org.carrel.domain.machine.ResourceLimits;

/// How the kernel treats a session when memory is short, whoever creates the session's cgroup (docs/adr/0098).
/// @param oomScore the `oom_score_adj` of the session's processes, from 0 to 1000
/// @param swapBytes by how much memory and swap together may exceed the memory limit before the kernel kills
/// @param protectedBytes the memory that is paged out only after all other sessions' memory (cgroup v2)
/// @param swappiness from 0, which forbids swapping, to 100 (cgroup v1)
public record MemoryRules(int oomScore, long swapBytes, long protectedBytes, OptionalInt swappiness) {
    private static final int DEFAULT_SCORE = 500;
    private static final int MAX_SCORE = 1000;
    private static final int DEFAULT_SWAPPINESS = 60;
    /// Some kernels do not count hits of the limit on memory and swap. This gap lets the counted limit be hit first.
    public static final long V1_SWAP_GAP = 1L << 20;
    /// A process's score includes its mapped libraries, even if another cgroup is charged for them.
    private static final long LIBRARY_BYTES = 256L << 20;
    /// Carrel and the system keep a tenth of the memory, up to this amount, whatever the node's capacity is.
    private static final long MAX_RESERVE_BYTES = 512L << 20;

    public static final MemoryRules DEFAULT = new MemoryRules(DEFAULT_SCORE, 0, 0, OptionalInt.empty());

    public MemoryRules {
        require(oomScore >= 0 && oomScore <= MAX_SCORE, "a session's OOM score must be between 0 and 1000");
        require(swapBytes >= 0 && protectedBytes >= 0, "amounts of memory cannot be negative");
    }

    public static MemoryRules of(ResourceLimits limits, boolean isV1) {
        if (!limits.isCapped())
            return isV1 ? new MemoryRules(DEFAULT_SCORE, V1_SWAP_GAP, 0, OptionalInt.empty()) : DEFAULT;
        int swappiness = limits.guaranteedBytes() > 0 ? 0 : DEFAULT_SWAPPINESS;
        return isV1
                ? new MemoryRules(oomScore(limits), V1_SWAP_GAP, 0, OptionalInt.of(swappiness))
                : new MemoryRules(
                        oomScore(limits), limits.memoryBytes(), limits.guaranteedBytes(), OptionalInt.empty());
    }

    /// Returns the cap that the kernel enforces. A node's capacity may exceed the machine's memory.
    public static long capBytes(long capacity, long machine) {
        return Math.min(capacity, machine - Math.min(machine / 10, MAX_RESERVE_BYTES));
    }

    /// The kernel kills the process for which this score, plus its size in thousandths of the cap, is highest. Within
    /// a guarantee the sum stays below 1000, and without a guarantee it never does. Source:
    /// proc_pid_oom_score_adj(5).
    public static int oomScore(ResourceLimits limits) {
        if (!limits.isCapped()) return DEFAULT_SCORE;
        if (limits.guaranteedBytes() == 0) return MAX_SCORE;
        long cap = capBytes(limits.capBytes(), MachineMemory.CURRENT.usableBytes());
        long share = Math.ceilDiv((limits.guaranteedBytes() + LIBRARY_BYTES) * MAX_SCORE, cap);
        boolean canExceed = limits.memoryBytes() > limits.guaranteedBytes();
        return Math.clamp(MAX_SCORE - share, 0, canExceed ? MAX_SCORE : DEFAULT_SCORE);
    }
}
