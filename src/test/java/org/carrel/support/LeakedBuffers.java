package org.carrel.support;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails a test class if a Netty buffer was never released, and reports where the buffer was used. The memory of such a
/// buffer is never reclaimed. This extension applies to every test class through `META-INF/services`.
///
/// Netty detects a leak only when the buffer has been garbage collected and another buffer is allocated. This extension
/// triggers both, but only after classes that used buffers, because a collection takes longer than most test classes. A
/// leak may be reported one class late. Its access records show where it came from.
public final class LeakedBuffers implements BeforeAllCallback, AfterAllCallback {
    /// The number of allocations that gives Netty time to read the garbage collector's reference queue.
    private static final int POLLS = 5;

    private static final List<String> FOUND = new CopyOnWriteArrayList<>();

    /// Whether a buffer was allocated since the last check.
    private static volatile boolean hadBuffers;

    static {
        ResourceLeakDetectorFactory.setResourceLeakDetectorFactory(new ResourceLeakDetectorFactory() {
            @Override
            public <T> ResourceLeakDetector<T> newResourceLeakDetector(Class<T> resource, int interval, long max) {
                return newResourceLeakDetector(resource, interval);
            }

            @Override
            public <T> ResourceLeakDetector<T> newResourceLeakDetector(Class<T> resource, int interval) {
                ResourceLeakDetector<T> detector = new ResourceLeakDetector<>(resource, interval) {
                    @Override
                    public @Nullable ResourceLeakTracker<T> track(T buffer) {
                        hadBuffers = true;
                        return super.track(buffer);
                    }
                };
                detector.setLeakListener((type, records) -> FOUND.add(type + records));
                return detector;
            }
        });
    }

    @Override
    // This callback only ensures that the class is loaded before Netty creates its leak detectors.
    public void beforeAll(ExtensionContext context) {}

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        List<String> found = findLeaks();
        if (!found.isEmpty()) throw new AssertionError("buffers were never released: " + String.join("\n", found));
    }

    /// Returns the leaks that were found since the last check.
    public static List<String> findLeaks() throws InterruptedException {
        if (!hadBuffers) return List.of();
        System.gc();
        for (int i = 0; i < POLLS; i++) {
            PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
            Thread.sleep(1);
        }
        hadBuffers = false;
        List<String> found = new ArrayList<>(FOUND);
        FOUND.removeAll(found);
        return found;
    }
}
