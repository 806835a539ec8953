package org.carrel.base;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes resources in the reverse order of their opening. A resource that fails to close is logged, and the remaining
/// resources are still closed.
public final class Closer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Closer.class);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /// Makes the caller responsible for closing a resource.
    /// @return false if the resource was never added, or has been closed already
    public boolean release(AutoCloseable resource) {
        return resources.remove(resource);
    }

    @Override
    public void close() {
        while (!resources.isEmpty())
            try {
                resources.pop().close();
            } catch (Exception failure) {
                log.warn("could not close a component cause={}", failure.toString(), failure);
            }
    }
}
