package org.carrel.launch.root.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;

/// A cached snapshot of all processes, grouped by uid. The sessions that `ProcessFinder` cannot find by their
/// cgroups share one scan of `/proc`, because a scan per session would take quadratic time. Use the snapshot
/// only for measurements. To signal a process, use `ProcessFinder`, which reads current data. This class is
/// thread-safe.
final class ProcTable {
    private final Duration validity;
    private final Map<Integer, List<Row>> rows = new HashMap<>();
    /// The processes whose uid has not been read, oldest first. A session has no process that is older than its leader,
    /// so most of the machine's processes stay here.
    private final List<ProcStat> ungrouped = new ArrayList<>();

    private long takenAt;

    /// @param validity how long the result of a scan is reused
    ProcTable(Duration validity) {
        this.validity = validity;
        this.takenAt = System.nanoTime() - validity.toNanos() - 1;
    }

    /// Returns a session's processes, by the same rules as `SessionProcesses.of`. If the session's leader process
    /// has started or exited since the last scan of `/proc`, the method scans again first.
    synchronized List<ProcStat> members(SessionLeader leader, String bootNow) throws IOException {
        if (!leader.boot().equals(bootNow)) return List.of();
        boolean isLeaderAlive = Proc.isAlive(leader, bootNow);
        boolean outdated = isLeaderAlive != hasLiving(leader);
        if (outdated || System.nanoTime() - takenAt > validity.toNanos()) refresh();
        List<ProcStat> members = new ArrayList<>();
        for (Row row : candidatesFor(leader)) if (row.belongsTo(leader, isLeaderAlive)) members.add(row.stat);
        return members;
    }

    private boolean hasLiving(SessionLeader leader) {
        return candidatesFor(leader).stream()
                .anyMatch(row ->
                        row.stat.pid() == leader.pid() && row.stat.start() == leader.start() && !row.stat.isDead());
    }

    private List<Row> candidatesFor(SessionLeader leader) {
        while (!ungrouped.isEmpty() && ungrouped.getLast().start() >= leader.start()) {
            ProcStat stat = ungrouped.removeLast();
            Proc.uid(stat.pid())
                    .ifPresent(uid ->
                            rows.computeIfAbsent(uid, _ -> new ArrayList<>()).add(new Row(stat)));
        }
        return rows.getOrDefault(leader.uid(), List.of());
    }

    private void refresh() throws IOException {
        List<Long> pids = Proc.pids();
        rows.clear();
        ungrouped.clear();
        for (long pid : pids) Proc.stat(pid).ifPresent(ungrouped::add);
        ungrouped.sort(Comparator.comparingLong(ProcStat::start));
        // Measure from the end of the scan. Otherwise, after a scan that outlasts the validity period, every waiting
        // caller would scan again.
        takenAt = System.nanoTime();
    }

    private static final class Row {
        private final ProcStat stat;
        /// Empty until the labels are first needed.
        private Optional<SessionProcesses.Labels> labels = Optional.empty();

        Row(ProcStat stat) {
            this.stat = stat;
        }

        boolean belongsTo(SessionLeader leader, boolean isLeaderAlive) {
            return SessionProcesses.mayBelong(stat, leader)
                    && (SessionProcesses.isInLeaderGroup(stat, leader, isLeaderAlive)
                            || labels().match(leader.id(), isLeaderAlive));
        }

        private SessionProcesses.Labels labels() {
            if (labels.isEmpty()) labels = Optional.of(SessionProcesses.Labels.of(stat.pid()));
            return labels.get();
        }
    }
}
