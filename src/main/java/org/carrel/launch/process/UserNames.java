package org.carrel.launch.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.LinkedHashMap;
import java.util.Map;

/// Resolves uids to user names through the machine's name services, such as files or LDAP. An unknown uid resolves to
/// its number. Up to `MAX_CACHE_SIZE` results are cached for a minute. This class is not thread-safe. Source:
/// getpwuid_r(3), where the name is the first field of `struct passwd`.
final class UserNames {
    private static final int MAX_CACHE_SIZE = 1_000;
    private static final long CACHE_TTL_NANOS = 60_000_000_000L;
    private static final int BUFFER_BYTES = 16 << 10;
    /// A size that exceeds `struct passwd` on every Linux system.
    private static final int ENTRY_BYTES = 128;

    private record CacheEntry(String name, long sinceNanos) {}

    private final MethodHandle getpwuid;
    private final Map<Integer, CacheEntry> cache = new LinkedHashMap<>();

    @SuppressWarnings("restricted")
    UserNames() {
        Linker linker = Linker.nativeLinker();
        getpwuid = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("getpwuid_r"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
    }

    String of(int uid) {
        long now = System.nanoTime();
        CacheEntry before = cache.get(uid);
        if (before != null && now - before.sinceNanos() < CACHE_TTL_NANOS) return before.name();
        if (cache.size() >= MAX_CACHE_SIZE) cache.clear();
        String name = lookUp(uid);
        cache.put(uid, new CacheEntry(name, now));
        return name;
    }

    @SuppressWarnings("restricted")
    private String lookUp(int uid) {
        String number = Integer.toUnsignedString(uid);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            MemorySegment found = arena.allocate(ADDRESS);
            int failed =
                    (int) getpwuid.invokeExact(uid, entry, arena.allocate(BUFFER_BYTES), (long) BUFFER_BYTES, found);
            if (failed != 0 || found.get(ADDRESS, 0).address() == 0) return number;
            MemorySegment name = entry.get(ADDRESS, 0);
            if (name.address() == 0) return number;
            String text = name.reinterpret(BUFFER_BYTES).getString(0);
            return text.isEmpty() ? number : text;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
