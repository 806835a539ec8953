package org.carrel.launch.root.cgroups;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.MemoryRules;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.network.ContainerEngineProxy;

/// Changes memory cgroups with this process's privileges (docs/adr/0098).
///
/// A write that reclaims memory returns only when the kernel is done, or after a signal. A child process therefore
/// does the writing. Its script also restores what it has changed, even if Carrel is killed in the meantime.
public final class LocalCgroupWriter implements CgroupWriter {
    /// Defines a function that writes for a fifth of a second. On a busy machine, timeout(1) would use up that time to
    /// start its command. The script leads its own process group.
    private static final String WRITE_BRIEFLY = """
            write_briefly() {
              trap : TERM
              (sleep 0.2; kill -TERM -$$) &
              (echo "$1" >"$2")
              status=$?
              trap '' TERM
              kill -TERM -$$
            }
            """;

    /// A session with a guarantee starts with a swappiness of 0. After a sleep, its RAM may have been given to others,
    /// so swapping must remain possible.
    private static final String PAGE_OUT_V1 = WRITE_BRIEFLY + """
            read -r old <memory.swappiness && echo 100 >memory.swappiness || exit 3
            write_briefly 0 memory.force_empty
            echo $((old > 0 ? old : 1)) >memory.swappiness
            exit $status
            """;

    private static final String PAGE_OUT_V2 = WRITE_BRIEFLY + """
            read -r swap <memory.swap.max && read -r bytes <memory.current && [ -w memory.reclaim ] || exit 3
            [ "$swap" != 0 ] || cat memory.max >memory.swap.max || exit 3
            write_briefly "$bytes" memory.reclaim
            exit $status
            """;

    /// Lowers the limit for a moment, so that the kernel chooses the process and counts the kill as usual.
    private static final String ENFORCE_LIMIT_V2 = """
            read -r limit <memory.max && read -r swap <memory.swap.max && echo 0 >memory.swap.max || exit 3
            timeout 5 echo "$1" >memory.max
            echo "$limit" >memory.max
            echo "$swap" >memory.swap.max
            """;

    /// The exit statuses of a write after which the kernel could reclaim no more, and of an interrupted write.
    private static final int INCOMPLETE = 1;
    private static final int TIMED_OUT = 143;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(1);
    /// A lower limit would kill all of a session's processes instead of the largest.
    private static final long MIN_ENFORCED_BYTES = 16L << 20;
    private static final Pattern CONTAINER_GROUP = Pattern.compile("[/-]\\p{XDigit}{64}(\\.scope)?(/container)?$");
    /// The kernel gives its first pid namespace this fixed number. Source: Linux, `PROC_PID_INIT_INO`.
    private static final String HOST_PID_NAMESPACE = "pid:[4026531836]";

    private final Directories directories;
    private final Cgroups cgroups;
    private volatile Optional<String> engineDriver = Optional.empty();

    public LocalCgroupWriter(Directories directories, Cgroups cgroups) {
        this.directories = directories;
        this.cgroups = cgroups;
    }

    @Override
    public Optional<Cgroup> capGroup(boolean isForContainers) throws IOException {
        Optional<Cgroup> group = cgroups.capGroup();
        return group.isEmpty() || !isForContainers || canHoldContainers(group.get()) ? group : Optional.empty();
    }

    /// The cgroups of containers belong to root, and are out of sight if Carrel itself runs in a container.
    private boolean canHoldContainers(Cgroup group) throws IOException {
        if (SessionDirectory.FileOwner.self().uid() != 0
                || !Proc.link(ProcessHandle.current().pid(), "ns/pid").equals(Optional.of(HOST_PID_NAMESPACE)))
            return false;
        if (engineDriver.isEmpty()) engineDriver = Optional.of(ContainerEngineProxy.cgroupDriver(directories.engine()));
        return engineDriver.equals(Optional.of(group.isSlice() ? "systemd" : "cgroupfs"));
    }

    /// Returns the only parent cgroup that a container may request, or an empty string.
    public String containerParent() {
        return cgroups.capGroup().map(Cgroup::engineName).orElse("");
    }

    @Override
    public void prepareCap(SessionId id, long capBytes) throws IOException {
        if (!SessionDirectory.of(directories, id).exists()) throw new IOException("session " + id + " does not exist");
        cgroups.prepareCap(id, capBytes);
    }

    @Override
    public boolean run(Step step, SessionId id, Cgroup cgroup) throws IOException {
        if (!isOfSession(cgroup, id)) throw new IOException("the cgroup does not belong to session " + id);
        return switch (step) {
            case PAGE_OUT -> {
                if (cgroup.isV1()) limitSwap(cgroup);
                yield runScript(cgroup.isV1() ? PAGE_OUT_V1 : PAGE_OUT_V2, cgroup, 0);
            }
            case ENFORCE_LIMIT -> enforceLimit(cgroup);
        };
    }

    private boolean isOfSession(Cgroup cgroup, SessionId id) {
        OptionalInt uid = SessionDirectory.of(directories, id).uid();
        if (uid.isEmpty() || !cgroup.isInCgroupMount()) return false;
        String path = cgroup.directory().toString();
        return Cgroups.sessionOf(List.of(path)).equals(Optional.of(id))
                || CONTAINER_GROUP.matcher(path).find()
                        && cgroup.pids().stream().anyMatch(pid -> Proc.runsAs(pid, uid.getAsInt()));
    }

    /// COMPAT(0.10.0): Version 0.10.0 started sessions without a limit on swap.
    private static void limitSwap(Cgroup cgroup) throws IOException {
        long limit = cgroup.limitBytes();
        Path both = cgroup.directory().resolve("memory.memsw.limit_in_bytes");
        if (limit > 0) Files.writeString(both, Long.toString(limit + MemoryRules.V1_SWAP_GAP));
    }

    /// Calls must not overlap, because the second would take the lowered limit for the real one.
    private synchronized boolean enforceLimit(Cgroup cgroup) throws IOException {
        if (!cgroup.exceedsLimitThroughSwap()) return true;
        // The cgroup cannot shrink to this size without a kill, because it is also charged for the kernel's tables.
        long bytes = cgroup.use().orElse(MemoryUse.NONE).residentBytes() - cgroup.swapCachedBytes();
        return runScript(ENFORCE_LIMIT_V2, cgroup, Math.max(MIN_ENFORCED_BYTES, bytes));
    }

    private static boolean runScript(String script, Cgroup cgroup, long argument) throws IOException {
        // The script is never killed, because it must restore the limits.
        Process shell = ChildProgram.isolated(
                        List.of("setsid", "sh", "-c", script, "carrel-memory", Long.toString(argument)))
                .directory(cgroup.directory())
                .mergeErrors()
                .output(Redirect.DISCARD)
                .start();
        try {
            int status = shell.waitFor(SCRIPT_TIMEOUT) ? shell.exitValue() : -1;
            if (status == 0 || status == INCOMPLETE || status == TIMED_OUT) return status != TIMED_OUT;
            // A kill can end the whole session, whose cgroup then disappears before the script has restored the limit.
            if (cgroup.pids().isEmpty()) return true;
            throw new IOException("could not change the cgroup " + cgroup.directory() + " (status " + status + ")");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while changing the cgroup " + cgroup.directory());
        }
    }
}
