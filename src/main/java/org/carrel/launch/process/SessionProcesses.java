package org.carrel.launch.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// Finds the processes of a Carrel session. A process belongs to the session in either of these cases:
///
/// - It shares its process group or its Unix session with the `SessionLeader`.
/// - Its environment variable `Shim.MARKER` contains the ID of the Carrel session.
final class SessionProcesses {
    private SessionProcesses() {}

    /// Returns the session's processes. Each must have the session's uid. Each must also be in the leader's process
    /// group, or have the session ID in its environment.
    ///
    /// After the leader has exited, the process group no longer counts, because the kernel may reuse the group's
    /// ID.
    static List<ProcStat> of(SessionLeader leader, String bootNow) throws IOException {
        if (!leader.boot().equals(bootNow)) return List.of();
        boolean isLeaderAlive = leader.isAlive(bootNow);
        List<ProcStat> members = new ArrayList<>();
        for (long pid : Proc.pids())
            Proc.stat(pid).filter(stat -> belongs(stat, leader, isLeaderAlive)).ifPresent(members::add);
        return members;
    }

    static boolean belongs(ProcStat process, SessionLeader leader, boolean isLeaderAlive) {
        if (!mayBelong(process, leader)) return false;
        if (!Proc.runsAs(process.pid(), leader.uid())) return false;
        return isInLeaderGroup(process, leader, isLeaderAlive)
                || marker(process.pid()).filter(leader.id()::equals).isPresent();
    }

    static boolean mayBelong(ProcStat process, SessionLeader leader) {
        return process.pid() > 1 && !process.isDead() && process.start() >= leader.start();
    }

    /// Returns whether the process is in the leader's process group or Unix session. Returns false if the leader
    /// has exited.
    static boolean isInLeaderGroup(ProcStat process, SessionLeader leader, boolean isLeaderAlive) {
        return isLeaderAlive && (process.session() == leader.pid() || process.group() == leader.pid());
    }

    static Optional<SessionId> marker(long pid) {
        return Proc.variable(pid, Shim.MARKER).filter(SessionId::isWellFormed).map(SessionId::new);
    }

    /// Returns whether the pid still refers to the same process and that process still belongs to the session.
    /// Before sending a signal, open a pidfd first and then call this method.
    static boolean isStillMember(ProcStat process, SessionLeader leader, String bootNow) {
        return Proc.stat(process.pid())
                .filter(now -> now.start() == process.start() && belongs(now, leader, leader.isAlive(bootNow)))
                .isPresent();
    }
}
