package org.carrel.gateway.files;

import java.util.HashMap;
import java.util.Map;

/// Limits the concurrent lookups of files. An item gets at most half of the permits that other items leave, because
/// the loss of one node can make the lookups of several items wait. No method blocks.
public final class LookupPermits {
    private final Map<String, Integer> byItem = new HashMap<>();
    private int free;

    public LookupPermits(int total) {
        free = total;
    }

    public synchronized boolean tryAcquire(String item) {
        if (byItem.getOrDefault(item, 0) >= free) return false;
        byItem.merge(item, 1, Integer::sum);
        free--;
        return true;
    }

    public synchronized void release(String item) {
        byItem.computeIfPresent(item, (_, held) -> held > 1 ? held - 1 : null);
        free++;
    }
}
