package org.carrel.gateway.files;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps response bodies within a memory limit, and drops the least recently used first. No method blocks.
public final class MemoryCache<K, E extends MemoryCache.Entry> {
    private static final long MAX_BYTES = 64 << 20;

    private final long maxBytes;
    private final Map<K, E> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /// An entry stays in the cache until all of its readers have closed it. Slow clients therefore cannot hold
    /// memory that the cache no longer counts.
    public static class Entry implements AutoCloseable {
        final long memoryBytes;
        final AtomicInteger readers = new AtomicInteger();

        protected Entry(long memoryBytes) {
            this.memoryBytes = memoryBytes;
        }

        @Override
        public void close() {
            readers.decrementAndGet();
        }
    }

    public MemoryCache(long heapBytes) {
        this.maxBytes = Math.min(heapBytes / 16, MAX_BYTES);
    }

    long maxBytes() {
        return maxBytes;
    }

    public synchronized Optional<E> open(K key) {
        E entry = entries.get(key);
        if (entry != null) entry.readers.incrementAndGet();
        return Optional.ofNullable(entry);
    }

    /// Adds the entry unless the key has one, and opens the key's entry. Returns empty if there is no room.
    public synchronized Optional<E> add(K key, E entry) {
        if (entries.containsKey(key)) return open(key);
        long room = maxBytes - entry.memoryBytes;
        if (room < 0) return Optional.empty();
        for (Iterator<E> oldest = entries.values().iterator(); bytes > room && oldest.hasNext(); ) {
            E old = oldest.next();
            if (old.readers.get() > 0) continue;
            oldest.remove();
            bytes -= old.memoryBytes;
        }
        if (bytes > room) return Optional.empty();
        entries.put(key, entry);
        bytes += entry.memoryBytes;
        return open(key);
    }
}
