package org.carrel.launch;

/// The CPU and memory usage of this machine. Sizes are in bytes.
/// @param cpuPercent the usage of all cores since the previous sample, or 0 for the first sample
/// @param cores the number of cores
/// @param used the memory used by programs, excluding buffers and the page cache
/// @param free the memory that is not used at all, even for caching
/// @param available the memory that a new program could use without swapping
public record OsHost(
        double cpuPercent, int cores, long memory, long used, long free, long available, long swap, long swapFree) {}
