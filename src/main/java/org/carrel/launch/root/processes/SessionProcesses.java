package org.carrel.launch.root.processes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;

/// Finds the processes of a Carrel session. A process with the session's uid belongs to the session in these cases:
///
/// - It is in the session's cgroup.
/// - It shares its process group or its Unix session with the living `SessionLeader`. After the leader has exited, the
///   kernel may reuse these IDs.
/// - Its environment variable `ProcessSpec.MARKER` contains the session's ID; see `Labels` for the exception.
public final class SessionProcesses {
    private SessionProcesses() {}

    /// The sessions that a process's cgroup and its environment name. The two differ in a forked session, which
    /// stays in its parent's cgroup until it is ready. They also differ if a program restores the environment of
    /// an ended session, as RStudio does. Therefore, only a living session can claim a process in another
    /// session's cgroup.
    public record Labels(Optional<SessionId> cgroup, Optional<SessionId> marker) {
        public static Labels of(long pid) {
            return new Labels(Cgroups.sessionOf(Proc.cgroups(pid)), SessionProcesses.marker(pid));
        }

        boolean match(SessionId id, boolean isLeaderAlive) {
            Optional<SessionId> session = Optional.of(id);
            return cgroup.equals(session) || marker.equals(session) && (cgroup.isEmpty() || isLeaderAlive);
        }

        /// Returns the marker, unless the cgroup contradicts it.
        public Optional<SessionId> undisputedMarker() {
            return cgroup.isEmpty() || cgroup.equals(marker) ? marker : Optional.empty();
        }
    }

    /// Reads every process of the machine. `ProcessFinder` avoids that where it can.
    public static List<ProcStat> of(SessionLeader leader, String bootNow) throws IOException {
        return among(Proc.pids(), leader, bootNow);
    }

    static List<ProcStat> among(Collection<Long> pids, SessionLeader leader, String bootNow) {
        if (!leader.boot().equals(bootNow)) return List.of();
        boolean isLeaderAlive = Proc.isAlive(leader, bootNow);
        List<ProcStat> members = new ArrayList<>();
        for (long pid : pids)
            Proc.stat(pid).filter(stat -> belongs(stat, leader, isLeaderAlive)).ifPresent(members::add);
        return members;
    }

    static boolean belongs(ProcStat process, SessionLeader leader, boolean isLeaderAlive) {
        if (!mayBelong(process, leader)) return false;
        if (!Proc.runsAs(process.pid(), leader.uid())) return false;
        return isInLeaderGroup(process, leader, isLeaderAlive)
                || Labels.of(process.pid()).match(leader.id(), isLeaderAlive);
    }

    static boolean mayBelong(ProcStat process, SessionLeader leader) {
        return process.pid() > 1 && !process.isDead() && process.start() >= leader.start();
    }

    /// Returns whether the process is in the leader's process group or Unix session. Returns false if the leader
    /// has exited.
    public static boolean isInLeaderGroup(ProcStat process, SessionLeader leader, boolean isLeaderAlive) {
        return isLeaderAlive && (process.session() == leader.pid() || process.group() == leader.pid());
    }

    public static Optional<SessionId> marker(long pid) {
        return Proc.variable(pid, ProcessSpec.MARKER)
                .filter(SessionId::isWellFormed)
                .map(SessionId::new);
    }

    /// Returns whether the pid still refers to the same process and that process still belongs to the session.
    /// Before sending a signal, open a pidfd first and then call this method.
    static boolean isStillMember(ProcStat process, SessionLeader leader, String bootNow) {
        return Proc.stat(process.pid())
                .filter(now -> now.start() == process.start() && belongs(now, leader, Proc.isAlive(leader, bootNow)))
                .isPresent();
    }
}
