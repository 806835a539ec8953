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

/// An account as the machine's name services know it (files, SSSD, …), with the names of its groups. Platform
/// threads only. Sources: getpwnam_r(3), getgrouplist(3), getgrgid_r(3); of `struct passwd` with glibc on 64 bits the
/// name is at 0, the uid at 16, the gid at 20; of `struct group` the name is at 0.
/// @param name as they spell it
/// @param uid  unsigned
@SuppressWarnings("restricted")
record LocalAccount(String name, int uid, Set<String> groups) {
    /// below are those of the system
    private static final int LEAST_UID = 1_000;
    /// what the kernel calls whom it can't name
    private static final int NOBODY = 65_534;

    private static final int GROUPS_MOST = 4_096;
    /// more than either structure takes
    private static final int ENTRY_BYTES = 128;
    private static final int UID_AT = 16;
    private static final int GID_AT = 20;
    /// A group's entry holds all its members.
    private static final long TEXT_MOST = 16 << 20;

    private static final int ERANGE = 34;
    /// What these functions return where there is no such entry: 0, ENOENT, ESRCH, EBADF or EPERM.
    private static final Set<Integer> NOT_FOUND = Set.of(0, 2, 3, 9, 1);

    private static final MethodHandle GETPWNAM = handle("getpwnam_r", ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle GETGRGID = handle("getgrgid_r", JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle GETGROUPLIST = handle("getgrouplist", ADDRESS, JAVA_INT, ADDRESS, ADDRESS);

    boolean isPersons() {
        return Integer.compareUnsigned(uid, LEAST_UID) >= 0 && uid != NOBODY;
    }

    /// @throws IOException when the name services don't answer, which isn't to know nobody of that name
    static Optional<LocalAccount> named(String name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            MemorySegment asked = arena.allocateFrom(name);
            boolean found = find(
                    arena, (text, result) -> (int) GETPWNAM.invokeExact(asked, entry, text, text.byteSize(), result));
            if (!found) return Optional.empty();
            String own = text(entry);
            return Optional.of(
                    new LocalAccount(own, entry.get(JAVA_INT, UID_AT), groups(own, entry.get(JAVA_INT, GID_AT))));
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /// Who is in more has the first ones.
    private static Set<String> groups(String account, int first) throws Throwable {
        Set<String> names = new HashSet<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment list = arena.allocate(JAVA_INT, GROUPS_MOST);
            MemorySegment count = arena.allocateFrom(JAVA_INT, GROUPS_MOST);
            int found = (int) GETGROUPLIST.invokeExact(arena.allocateFrom(account), first, list, count);
            for (int i = 0; i < (found < 0 ? GROUPS_MOST : found); i++)
                group(list.getAtIndex(JAVA_INT, i)).ifPresent(names::add);
        }
        return names;
    }

    private static Optional<String> group(int gid) throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            boolean found = find(
                    arena, (text, result) -> (int) GETGRGID.invokeExact(gid, entry, text, text.byteSize(), result));
            return found ? Optional.of(text(entry)) : Optional.empty();
        }
    }

    private interface Lookup {
        /// @param text   room for what the entry names
        /// @param result where a pointer to the entry is left, or none
        int into(MemorySegment text, MemorySegment result) throws Throwable;
    }

    private static boolean find(Arena arena, Lookup lookup) throws Throwable {
        MemorySegment result = arena.allocate(ADDRESS);
        long bytes = 4 << 10;
        int error = lookup.into(arena.allocate(bytes), result);
        while (error == ERANGE && bytes < TEXT_MOST) {
            bytes *= 8;
            error = lookup.into(arena.allocate(bytes), result);
        }
        if (!NOT_FOUND.contains(error))
            throw new IOException("could not look up system accounts (name service error " + error + ")");
        return result.get(ADDRESS, 0).address() != 0;
    }

    private static String text(MemorySegment entry) {
        return entry.get(ADDRESS, 0).reinterpret(TEXT_MOST).getString(0);
    }

    private static MethodHandle handle(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
}
