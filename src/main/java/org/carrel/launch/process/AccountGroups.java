package org.carrel.launch.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.process.SystemAccounts.Account;

/// Looks up the supplementary groups of a system account. Source: getgrouplist(3).
final class AccountGroups {
    private static final MethodHandle GETGROUPLIST = list();

    private AccountGroups() {}

    /// Returns at most `ContainerSpec.MAX_GROUPS` group IDs, excluding the root group.
    @SuppressWarnings("restricted")
    static List<Integer> of(Account account) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment groups = arena.allocate(JAVA_INT, ContainerSpec.MAX_GROUPS);
            MemorySegment count = arena.allocateFrom(JAVA_INT, ContainerSpec.MAX_GROUPS);
            int found =
                    (int) GETGROUPLIST.invokeExact(arena.allocateFrom(account.name()), account.gid(), groups, count);
            // If the account has more groups than the limit, only the first groups are used.
            int[] all = groups.toArray(JAVA_INT);
            return Arrays.stream(all, 0, found < 0 ? all.length : found)
                    .filter(group -> group > 0 && group != account.gid())
                    .boxed()
                    .toList();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle list() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("getgrouplist"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, ADDRESS));
    }
}
