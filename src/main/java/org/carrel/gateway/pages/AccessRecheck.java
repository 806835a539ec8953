package org.carrel.gateway.pages;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Repeats the access decisions of one request before more of its body or its download is passed on. Only one
/// thread at a time uses an instance.
final class AccessRecheck {
    /// A fast transfer has thousands of pieces each second, and a decision may search all apps.
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<BooleanSupplier> decisions = new ArrayList<>();
    private long checkedNanos = System.nanoTime();
    private boolean isRevoked;

    void add(BooleanSupplier isAllowed) {
        decisions.add(isAllowed);
    }

    void requireIfDue() throws IOException {
        if (isRevoked || System.nanoTime() - checkedNanos >= INTERVAL_NANOS) require();
    }

    void require() throws IOException {
        isRevoked = isRevoked || !isAllowed();
        checkedNanos = System.nanoTime();
        if (isRevoked) throw new IOException("the user lost access while the request was in progress");
    }

    boolean isAllowed() {
        return decisions.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    boolean isRevoked() {
        return isRevoked;
    }
}
