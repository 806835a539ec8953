package org.carrel.launch.process;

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
import org.carrel.launch.Forks.Child;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.UnixSockets.Named;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The processes of a session that serve one connection each: those that hold its socket, and what they have begun. The
/// server itself is none of them, whatever it holds, because it listens. Any thread.
final class Children {
    private static final Logger log = LoggerFactory.getLogger(Children.class);

    /// for R to end a computation in its own way
    private static final Duration POLITE = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(6);
    private static final long PAUSE_MILLIS = 20;
    private static final int TERM = 15;
    private static final int KILL = 9;

    private final Directories directories;
    private final String boot;

    Children(Directories directories, String boot) {
        this.directories = directories;
        this.boot = boot;
    }

    /// Sockets of a session are those in its own directory, which only it and this program can enter.
    private List<Named> sockets(Identity leader) throws IOException {
        String below = directories.socketDirectory(leader.id()) + "/";
        return UnixSockets.all().stream()
                .filter(socket -> socket.path().startsWith(below))
                .toList();
    }

    List<Child> all(Identity leader) throws IOException {
        List<Named> sockets = sockets(leader);
        Map<Long, List<ProcStat>> families = families(leader, sockets);
        Optional<Duration> up = Proc.uptime();
        List<Child> children = new ArrayList<>();
        for (Named socket : sockets) {
            List<ProcStat> family = families.getOrDefault(socket.inode(), List.of());
            if (family.isEmpty()) continue;
            ProcStat eldest = family.getFirst();
            Duration age = up.map(it -> it.minusNanos(eldest.start() * Proc.NANOS_PER_TICK))
                    .filter(Duration::isPositive)
                    .orElse(Duration.ZERO);
            children.add(new Child(socket.inode(), socket.peer(), eldest.pid(), age, usage(family)));
        }
        return children;
    }

    private static Usage usage(List<ProcStat> family) {
        long cpu = 0;
        long memory = 0;
        for (ProcStat member : family) {
            cpu += member.cpuTicks() * Proc.NANOS_PER_TICK;
            memory += Proc.memoryBytes(member.pid());
        }
        return new Usage(cpu, memory, family.size());
    }

    /// By the number of the connection they serve; the eldest first.
    private Map<Long, List<ProcStat>> families(Identity leader, List<Named> sockets) throws IOException {
        Set<Long> listening = new HashSet<>();
        Set<Long> accepted = new HashSet<>();
        for (Named socket : sockets) (socket.listens() ? listening : accepted).add(socket.inode());
        if (accepted.isEmpty()) return Map.of();
        Map<Long, ProcStat> members = new HashMap<>();
        for (ProcStat member : SessionProcesses.of(leader, boot)) members.put(member.pid(), member);
        Map<Long, Long> serving = new HashMap<>();
        for (long pid : members.keySet()) {
            Set<Long> held = Proc.sockets(pid);
            if (held.stream().anyMatch(listening::contains)) continue;
            held.stream().filter(accepted::contains).findFirst().ifPresent(inode -> serving.put(pid, inode));
        }
        Map<Long, List<ProcStat>> families = new HashMap<>();
        for (ProcStat member : members.values())
            servedBy(member, members, serving)
                    .ifPresent(inode -> families.computeIfAbsent(inode, it -> new ArrayList<>())
                            .add(member));
        Comparator<ProcStat> eldest = Comparator.comparingLong(ProcStat::start).thenComparingLong(ProcStat::pid);
        families.values().forEach(family -> family.sort(eldest));
        return families;
    }

    /// What lets go of the socket belongs to whoever began it.
    private static Optional<Long> servedBy(ProcStat member, Map<Long, ProcStat> members, Map<Long, Long> serving) {
        ProcStat at = member;
        // as many steps as there are processes: what is read one by one may seem to be a ring
        for (int steps = members.size(); at != null && steps > 0; steps--) {
            Long inode = serving.get(at.pid());
            if (inode != null) return Optional.of(inode);
            at = members.get(at.parent());
        }
        return Optional.empty();
    }

    /// In rounds, since a process may fork while its family is being counted. Who was seen in it once is ended also
    /// when its parent has gone before.
    void end(Identity leader, long connection) throws IOException {
        long began = System.nanoTime();
        Map<Long, ProcStat> seen = new HashMap<>();
        Set<Long> asked = new HashSet<>();
        while (true) {
            for (ProcStat member : families(leader, sockets(leader)).getOrDefault(connection, List.of()))
                seen.put(member.pid(), member);
            seen.values().removeIf(member -> !SessionProcesses.isStill(member, leader, boot));
            if (seen.isEmpty()) return;
            long waited = System.nanoTime() - began;
            if (waited > PATIENCE.toNanos()) {
                log.warn(
                        "processes are still running after they were killed session={} pids={}",
                        leader.id(),
                        seen.keySet());
                return;
            }
            boolean polite = waited < POLITE.toNanos();
            for (ProcStat member : seen.values())
                if (!polite || asked.add(member.pid()))
                    NativeCalls.signal(
                            member.pid(), polite ? TERM : KILL, () -> SessionProcesses.isStill(member, leader, boot));
            pause();
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a process to exit", e);
        }
    }
}
