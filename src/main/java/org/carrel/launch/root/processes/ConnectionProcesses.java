package org.carrel.launch.root.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.UnixSockets;
import org.carrel.launch.root.host.UnixSockets.NamedSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and stops the processes that a session has forked for individual connections. A process belongs to a
/// connection if that process or one of its ancestors holds the connection's socket. The listening server process never
/// counts, even if it holds the socket. This class is thread-safe.
public record ConnectionProcesses(Directories directories, String boot) {
    private static final Logger log = LoggerFactory.getLogger(ConnectionProcesses.class);

    /// The time between SIGTERM and SIGKILL, which lets R stop a computation cleanly.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);
    private static final long PAUSE_MILLIS = 20;
    private static final int TERM = 15;
    private static final int KILL = 9;

    /// Returns the sockets in the session's socket directory, which only the session and Carrel can access.
    private List<NamedSocket> sockets(SessionLeader leader) throws IOException {
        String below = directories.socketDirectory(leader.id()) + "/";
        return UnixSockets.all().stream()
                .filter(socket -> socket.path().startsWith(below))
                .toList();
    }

    public List<Child> all(SessionLeader leader) throws IOException {
        List<NamedSocket> sockets = sockets(leader);
        Map<Long, List<ProcStat>> processTrees = processTrees(leader, sockets);
        Optional<Duration> up = Proc.uptime();
        List<Child> children = new ArrayList<>();
        for (NamedSocket socket : sockets) {
            List<ProcStat> tree = processTrees.getOrDefault(socket.inode(), List.of());
            if (tree.isEmpty()) continue;
            ProcStat oldest = tree.getFirst();
            Duration age = up.map(it -> it.minusNanos(oldest.start() * Proc.NANOS_PER_TICK))
                    .filter(Duration::isPositive)
                    .orElse(Duration.ZERO);
            children.add(new Child(socket.inode(), socket.peer(), oldest.pid(), age, Proc.usage(tree)));
        }
        return children;
    }

    /// Groups a session's processes by the socket inode of the connection that they serve. Each list starts with
    /// the oldest process.
    private Map<Long, List<ProcStat>> processTrees(SessionLeader leader, List<NamedSocket> sockets) throws IOException {
        Set<Long> listening = new HashSet<>();
        Set<Long> accepted = new HashSet<>();
        for (NamedSocket socket : sockets) (socket.listens() ? listening : accepted).add(socket.inode());
        if (accepted.isEmpty()) return Map.of();
        Map<Long, ProcStat> members = new HashMap<>();
        for (ProcStat member : SessionProcesses.of(leader, boot)) members.put(member.pid(), member);
        Map<Long, Long> serving = new HashMap<>();
        for (long pid : members.keySet()) {
            Set<Long> held = Proc.sockets(pid);
            if (held.stream().anyMatch(listening::contains)) continue;
            held.stream().filter(accepted::contains).findFirst().ifPresent(inode -> serving.put(pid, inode));
        }
        Map<Long, List<ProcStat>> processTrees = new HashMap<>();
        for (ProcStat member : members.values())
            servedBy(member, members, serving)
                    .ifPresent(inode -> processTrees
                            .computeIfAbsent(inode, it -> new ArrayList<>())
                            .add(member));
        Comparator<ProcStat> oldest = Comparator.comparingLong(ProcStat::start).thenComparingLong(ProcStat::pid);
        processTrees.values().forEach(tree -> tree.sort(oldest));
        return processTrees;
    }

    /// Returns the socket inode of the connection that a process serves. If the process holds no connection,
    /// returns the connection of the nearest ancestor that holds one.
    private static Optional<Long> servedBy(ProcStat member, Map<Long, ProcStat> members, Map<Long, Long> serving) {
        ProcStat at = member;
        // Limit the number of steps, because processes are not read atomically and their parent links may appear to
        // form a cycle.
        for (int steps = members.size(); at != null && steps > 0; steps--) {
            Long inode = serving.get(at.pid());
            if (inode != null) return Optional.of(inode);
            at = members.get(at.parent());
        }
        return Optional.empty();
    }

    /// Stops the processes that serve a connection. The method searches for them repeatedly, because they may fork
    /// in the meantime. It remembers every process that it has found, so that a child is still stopped after its
    /// parent exits.
    public void end(SessionLeader leader, long connection) throws IOException {
        long startNanos = System.nanoTime();
        Map<Long, ProcStat> seen = new HashMap<>();
        Set<Long> signaled = new HashSet<>();
        while (true) {
            for (ProcStat member : processTrees(leader, sockets(leader)).getOrDefault(connection, List.of()))
                seen.put(member.pid(), member);
            seen.values().removeIf(member -> !SessionProcesses.isStillMember(member, leader, boot));
            if (seen.isEmpty()) return;
            long waited = System.nanoTime() - startNanos;
            if (waited > STOP_TIMEOUT.toNanos()) {
                log.warn(
                        "processes are still running after they were killed session={} pids={}",
                        leader.id(),
                        seen.keySet());
                return;
            }
            boolean graceful = waited < GRACE_PERIOD.toNanos();
            for (ProcStat member : seen.values())
                if (!graceful || signaled.add(member.pid()))
                    NativeCalls.signal(
                            member.pid(),
                            graceful ? TERM : KILL,
                            () -> SessionProcesses.isStillMember(member, leader, boot));
            SessionSignals.pause(PAUSE_MILLIS);
        }
    }
}
