package org.carrel.base;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The loops of one node whose latest round failed.
///
/// A loop belongs to the node whose thread creates it: either the thread that is opening the node, or a descendant of
/// that thread. Several nodes can therefore share a JVM. Any other loop only logs its failures.
public final class LoopFailures {
    private static final ThreadLocal<@Nullable LoopFailures> CURRENT = new InheritableThreadLocal<>();

    private final Thread opener = Thread.currentThread();
    private final Map<LoopGuard, Failure> failures = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    /// @param duration the time from the first to the latest of the consecutive failures
    public record Failure(String loop, Throwable cause, Duration duration) {
        /// An I/O failure may pass by itself. Any other failure is a bug.
        public boolean isBug() {
            return !(cause instanceof IOException || cause instanceof UncheckedIOException);
        }
    }

    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private LoopFailures() {}

    /// Assigns the calling thread to a new node until the scope closes. A nested scope continues the outer one.
    public static Scope openScope() {
        LoopFailures outer = CURRENT.get();
        if (outer == null || !outer.opener.equals(Thread.currentThread())) CURRENT.set(new LoopFailures());
        return () -> CURRENT.set(outer);
    }

    /// Returns the failures of the calling thread's node.
    public static LoopFailures current() {
        LoopFailures current = CURRENT.get();
        return current == null ? new LoopFailures() : current;
    }

    public List<Failure> list() {
        return List.copyOf(failures.values());
    }

    /// Calls the listener now, after each failed round, and when a loop recovers.
    public void follow(Runnable onChange) {
        listener = onChange;
        announce();
    }

    /// The lock keeps an outdated list from being reported last.
    private synchronized void announce() {
        listener.run();
    }

    void put(LoopGuard loop, Failure failure) {
        failures.put(loop, failure);
        announce();
    }

    void remove(LoopGuard loop) {
        if (failures.remove(loop) != null) announce();
    }
}
