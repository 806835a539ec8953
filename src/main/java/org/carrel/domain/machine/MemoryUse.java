package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The memory that one or more sessions hold. No page counts in both numbers.
/// @param residentBytes the RAM that the kernel cannot free without swap, which excludes cached files
public record MemoryUse(long residentBytes, long swapBytes) {
    public static final MemoryUse NONE = new MemoryUse(0, 0);

    public MemoryUse {
        require(residentBytes >= 0 && swapBytes >= 0, "memory use cannot be negative");
    }

    public long totalBytes() {
        return residentBytes + swapBytes;
    }
}
