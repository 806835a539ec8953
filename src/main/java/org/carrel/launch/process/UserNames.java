package org.carrel.launch.process;

import java.util.LinkedHashMap;
import java.util.Map;
import org.carrel.launch.root.accounts.SystemAccounts;

/// Resolves uids to user names through the machine's name services, such as files or LDAP. An unknown uid resolves to
/// its number. Up to `MAX_CACHE_SIZE` results are cached for a minute. This class is not thread-safe.
final class UserNames {
    private static final int MAX_CACHE_SIZE = 1_000;
    private static final long CACHE_TTL_NANOS = 60_000_000_000L;

    private record CacheEntry(String name, long sinceNanos) {}

    private final Map<Integer, CacheEntry> cache = new LinkedHashMap<>();

    String of(int uid) {
        long now = System.nanoTime();
        CacheEntry before = cache.get(uid);
        if (before != null && now - before.sinceNanos() < CACHE_TTL_NANOS) return before.name();
        if (cache.size() >= MAX_CACHE_SIZE) cache.clear();
        String name = SystemAccounts.nameOf(uid).orElse(Integer.toUnsignedString(uid));
        cache.put(uid, new CacheEntry(name, now));
        return name;
    }
}
