package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/// Waits for conditions that other threads bring about.
final class Await {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private Await() {}

    static void until(BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - startNanos).as("waited for it").isLessThan(TIMEOUT_NANOS);
            pause(5);
        }
    }

    /// Waits until the count has not changed for 300 ms.
    static void untilStable(IntSupplier count) {
        long startNanos = System.nanoTime();
        long since = startNanos;
        int last = count.getAsInt();
        while (System.nanoTime() - since < TimeUnit.MILLISECONDS.toNanos(300)) {
            pause(10);
            int now = count.getAsInt();
            if (now != last) since = System.nanoTime();
            last = now;
            assertThat(System.nanoTime() - startNanos).as("became quiet").isLessThan(TIMEOUT_NANOS);
        }
    }

    private static void pause(int millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stopped);
        }
    }
}
