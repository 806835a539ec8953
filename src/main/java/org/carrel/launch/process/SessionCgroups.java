package org.carrel.launch.process;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;

/// Reads the memory counters of running and ended sessions, without the privileged starter. This class is thread-safe.
final class SessionCgroups {
    /// The line that `Shim` writes if the kernel has killed a process.
    private static final Pattern EXIT_LINE = Pattern.compile(
            "\\d+ (?<kills>\\d{1,9}) (?<hits>\\d{1,18}) (?:max|(?<limit>\\d{1,18})) (?<group>/sys/fs/cgroup/\\p{Print}+)");

    private final Directories directories;
    /// Keeps a cgroup known even if the kernel kills the session's leader.
    private final Map<SessionId, Cgroup> cgroups = new ConcurrentHashMap<>();

    SessionCgroups(Directories directories) {
        this.directories = directories;
    }

    Optional<Cgroup> find(SessionLeader leader) {
        return Optional.ofNullable(cgroups.computeIfAbsent(
                leader.id(), id -> Cgroup.ofProcess(leader.pid(), id.value()).orElse(null)));
    }

    MemoryCounters counters(SessionLeader leader) {
        return find(leader).flatMap(Cgroup::counters).orElseGet(() -> countersAtExit(leader.id()));
    }

    void forget(SessionId id) {
        cgroups.remove(id);
    }

    private MemoryCounters countersAtExit(SessionId id) {
        Matcher line = EXIT_LINE.matcher(SessionDirectory.of(directories, id).exitLine());
        if (!line.matches() || line.group("group").contains("..")) return MemoryCounters.NONE;
        Cgroup cgroup = new Cgroup(Path.of(line.group("group")));
        Optional<MemoryCounters> current = cgroup.counters();
        // With cgroup v1, the line has no limit, because the cgroup stays until Carrel removes it.
        if (current.isPresent() || "0".equals(line.group("limit"))) return current.orElse(MemoryCounters.NONE);
        return new MemoryCounters(
                number(line, "kills"),
                new MemoryCounters.Level(number(line, "limit"), number(line, "hits")),
                cgroup.enclosing());
    }

    private static long number(Matcher line, String name) {
        return line.group(name) == null ? 0 : Long.parseLong(line.group(name));
    }
}
