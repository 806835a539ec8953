package org.carrel.launch.root.processes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.ShellScript;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.SessionDirectory;

/// Keeps a capped session's files out of the machine's tmpfs mounts. Such files would outlive a kill, and keep using
/// memory that is guaranteed to other sessions (docs/adr/0098).
/// @param account the session's account, with the session's home
/// @param hasPrivateTmp whether `/tmp` is the session's `TMPDIR`, which is measured and removed (docs/adr/0140)
public record TmpfsMounts(ProcessSpec spec, SessionDirectory session, Account account, boolean hasPrivateTmp) {
    private static final String OWN_SHARED_MEMORY = """
            options=$(findmnt --noheadings --first-only --output VFS-OPTIONS /dev/shm 2>/dev/null)
            mount -t tmpfs -o "${options:-rw},nosuid,nodev" shm /dev/shm 2>/dev/null
            """;

    /// Like `/tmp`, the directory `/var/tmp` is shared, outlives a session, and is covered by `UidCleanup`.
    private static final String TMP_ON_DISK = """
            in_memory() { [ "$(stat --file-system --format=%T "$1")" = tmpfs ]; }
            { in_memory /tmp && [ -k /var/tmp ] && ! in_memory /var/tmp && mount --bind /var/tmp /tmp; } 2>/dev/null
            """;

    public boolean isNeeded() {
        return getsOwnSharedMemory() || !tmpScript().isEmpty();
    }

    /// Returns a command prefix that enters a mount namespace and makes the mounts.
    /// @param namespace the prefix that creates the namespace. If it is empty, nothing is mounted.
    public List<String> inside(List<String> namespace) {
        if (namespace.isEmpty() || !isNeeded()) return namespace;
        String script = (getsOwnSharedMemory() ? OWN_SHARED_MEMORY : "") + tmpScript();
        List<String> prefix = new ArrayList<>(namespace);
        prefix.addAll(List.of("/bin/sh", "-c", script + "exec \"$@\"", "carrel-tmpfs"));
        return prefix;
    }

    /// A parent of forks has no limit. Its forks inherit its mounts.
    private boolean getsOwnSharedMemory() {
        ResourceLimits limits = spec.limits();
        boolean canExceedGuarantee = limits.memoryBytes() == 0 || limits.memoryBytes() > limits.guaranteedBytes();
        return limits.isCapped() && canExceedGuarantee && !hasDirectoryIn("/dev/shm");
    }

    /// Root mounts no subdirectory of `TMPDIR`, because the user could replace it with a link.
    /// Sessions with a guarantee get `TMP_ON_DISK` too, so that they see the same files.
    private String tmpScript() {
        if (!canReplaceTmp()) return "";
        if (hasPrivateTmp)
            return "mount --bind " + ShellScript.quote(session.tmp().toString()) + " /tmp 2>/dev/null\n";
        return spec.limits().isCapped() ? TMP_ON_DISK : "";
    }

    /// A personal system account needs the machine's `/tmp` for its Kerberos tickets.
    private boolean canReplaceTmp() {
        return Uids.isInCarrelRange(account.uid())
                && !hasDirectoryIn("/tmp")
                && Stream.concat(spec.argv().stream(), spec.environment().values().stream())
                        .noneMatch(SharedTmp::namesPathInTmp);
    }

    private boolean hasDirectoryIn(String mountPoint) {
        return Stream.of(session.directory(), session.sockets(), account.home(), Path.of(spec.directory()))
                .anyMatch(it -> it.startsWith(mountPoint));
    }
}
