package org.carrel.launch.root.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Usage;
import org.carrel.launch.inside.TerminalCommands;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;

/// Measures the CPU time and memory of each session's processes.
public final class SessionUsage {
    private static final Duration SAMPLE_AGE = Duration.ofMillis(500);

    private final String boot;
    private final ProcessFinder finder;
    private final ProcTable table = new ProcTable(SAMPLE_AGE);
    private final SessionMemoryCache memory = new SessionMemoryCache(Proc::memoryBytes, System::nanoTime);
    private final Map<SessionId, CpuClock> clocks = new ConcurrentHashMap<>();

    public SessionUsage(String boot, ProcessFinder finder) {
        this.boot = boot;
        this.finder = finder;
    }

    public Usage of(SessionLeader leader) throws IOException {
        Optional<List<Long>> pids = finder.pidsInCgroup(leader);
        List<ProcStat> members =
                pids.isPresent() ? SessionProcesses.among(pids.get(), leader, boot) : table.members(leader, boot);
        long ticks = 0;
        for (ProcStat member : members) ticks += member.cpuTicks();
        long seen = clocks.computeIfAbsent(leader.id(), id -> new CpuClock()).update(ticks * Proc.NANOS_PER_TICK);
        return new Usage(
                seen, memory.bytesOf(leader.id(), members), members.size(), TerminalCommands.anyRunning(members));
    }

    public void forget(SessionId id) {
        clocks.remove(id);
        memory.forget(id);
    }

    /// Keeps a session's total CPU time from decreasing. The measured time drops when a process outside the session
    /// reaps one of the session's processes.
    private static final class CpuClock {
        private long total;
        private long last;

        synchronized long update(long now) {
            if (now > last) total += now - last;
            last = now;
            return total;
        }
    }
}
