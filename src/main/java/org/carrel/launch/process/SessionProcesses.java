package org.carrel.launch.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// Finds the processes of a session. These are the processes in the leader's process group or Unix session, and any
/// others that have the session's marker variable.
final class SessionProcesses {
    private SessionProcesses() {}

    /// Returns the processes that have the session's uid, and either its process group or its marker. After the
    /// leader has exited, only the marker counts, because the group ID may be reused.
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

    /// Verifies that a pid still refers to the same process and that the process still belongs to the session. This
    /// check runs after a pidfd has been opened.
    static boolean isStillMember(ProcStat process, SessionLeader leader, String bootNow) {
        return Proc.stat(process.pid())
                .filter(now -> now.start() == process.start() && belongs(now, leader, leader.isAlive(bootNow)))
                .isPresent();
    }
}
