package org.carrel.launch.root.accounts;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Libc;

/// Looks up the supplementary groups of a system account. Source: getgrouplist(3).
public final class AccountGroups {
    private static final MethodHandle GETGROUPLIST =
            Libc.function("getgrouplist", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, ADDRESS));

    private AccountGroups() {}

    /// Returns at most `ContainerSpec.MAX_GROUPS` group IDs, excluding the root group.
    public static List<Integer> of(Account account) {
        return Libc.call(arena -> {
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
        });
    }
}
