package org.carrel.auth.pam;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// An account and its group names, as reported by the machine's name services (such as files or SSSD). Look up accounts
/// only on platform threads.
///
/// With 64-bit glibc, `struct passwd` has the name at offset 0, the UID at 16 and the GID at 20. `struct group` has the
/// name at offset 0. Sources: getpwnam_r(3), getgrouplist(3) and getgrgid_r(3).
/// @param name the name as the name service spells it
/// @param uid the UID, as an unsigned value
@SuppressWarnings("restricted")
record LocalAccount(String name, int uid, Set<String> groups) {
    /// Lower UIDs belong to system accounts.
    private static final int MIN_UID = 1_000;
    /// The overflow UID, which the kernel reports for unmapped users.
    private static final int NOBODY = 65_534;

    private static final int MAX_GROUPS = 4_096;
    /// This size is enough for both `struct passwd` and `struct group`.
    private static final int ENTRY_BYTES = 128;
    private static final int UID_OFFSET = 16;
    private static final int GID_OFFSET = 20;
    /// The maximum buffer size for one name service entry. It is large because a group's entry lists all members of
    /// the group.
    private static final long MAX_BUFFER_BYTES = 16 << 20;

    private static final int ERANGE = 34;
    /// The codes that the lookup functions can return if an entry does not exist: 0, ENOENT, ESRCH, EBADF and
    /// EPERM.
    private static final Set<Integer> NOT_FOUND = Set.of(0, 2, 3, 9, 1);

    private static final MethodHandle GETPWNAM = handle("getpwnam_r", ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle GETGRGID = handle("getgrgid_r", JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle GETGROUPLIST = handle("getgrouplist", ADDRESS, JAVA_INT, ADDRESS, ADDRESS);

    boolean isRegularUser() {
        return Integer.compareUnsigned(uid, MIN_UID) >= 0 && uid != NOBODY;
    }

    /// Returns the account, or empty if it does not exist.
    /// @throws IOException if the name services fail, in which case the account may still exist
    static Optional<LocalAccount> findByName(String name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            MemorySegment nativeName = arena.allocateFrom(name);
            boolean found = find(arena, (buffer, result) ->
                    (int) GETPWNAM.invokeExact(nativeName, entry, buffer, buffer.byteSize(), result));
            if (!found) return Optional.empty();
            String canonicalName = readName(entry);
            return Optional.of(new LocalAccount(
                    canonicalName,
                    entry.get(JAVA_INT, UID_OFFSET),
                    groups(canonicalName, entry.get(JAVA_INT, GID_OFFSET))));
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the names of the account's groups. Groups beyond `MAX_GROUPS` are ignored.
    private static Set<String> groups(String account, int primaryGid) throws Throwable {
        Set<String> names = new HashSet<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment list = arena.allocate(JAVA_INT, MAX_GROUPS);
            MemorySegment count = arena.allocateFrom(JAVA_INT, MAX_GROUPS);
            int found = (int) GETGROUPLIST.invokeExact(arena.allocateFrom(account), primaryGid, list, count);
            for (int i = 0; i < (found < 0 ? MAX_GROUPS : found); i++)
                group(list.getAtIndex(JAVA_INT, i)).ifPresent(names::add);
        }
        return names;
    }

    private static Optional<String> group(int gid) throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            boolean found = find(arena, (buffer, result) ->
                    (int) GETGRGID.invokeExact(gid, entry, buffer, buffer.byteSize(), result));
            return found ? Optional.of(readName(entry)) : Optional.empty();
        }
    }

    private interface Lookup {
        /// @param buffer the buffer for the entry's strings
        /// @param result receives a pointer to the entry, or NULL if there is no entry
        int call(MemorySegment buffer, MemorySegment result) throws Throwable;
    }

    private static boolean find(Arena arena, Lookup lookup) throws Throwable {
        MemorySegment result = arena.allocate(ADDRESS);
        long bytes = 4 << 10;
        int error = lookup.call(arena.allocate(bytes), result);
        while (error == ERANGE && bytes < MAX_BUFFER_BYTES) {
            bytes *= 8;
            error = lookup.call(arena.allocate(bytes), result);
        }
        if (!NOT_FOUND.contains(error))
            throw new IOException("could not look up system accounts (name service error " + error + ")");
        return result.get(ADDRESS, 0).address() != 0;
    }

    private static String readName(MemorySegment entry) {
        return entry.get(ADDRESS, 0).reinterpret(MAX_BUFFER_BYTES).getString(0);
    }

    private static MethodHandle handle(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
}
