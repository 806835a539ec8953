package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The swap space that sessions can use.
public record SwapSpace(long totalBytes, long freeBytes) {
    public static final SwapSpace NONE = new SwapSpace(0, 0);

    public SwapSpace {
        require(totalBytes >= 0 && freeBytes >= 0, "swap space cannot be negative");
    }

    public boolean exists() {
        return totalBytes > 0;
    }
}
