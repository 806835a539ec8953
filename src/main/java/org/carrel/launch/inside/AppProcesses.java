package org.carrel.launch.inside;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Finds, measures and signals the processes of the app.
final class AppProcesses {
    /// Linux reports CPU time in hundredths of a second on all architectures that Carrel supports.
    private static final long NANOS_PER_TICK = 10_000_000;
    private static final Set<String> SIGNALS = Set.of("INT", "TERM", "USR1", "USR2", "KILL");
    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int MAX_KILL_ROUNDS = 40;

    private final Predicate<ProcessEntry> isRoot;
    /// The start time of each process of the last scan. A process still belongs to the app after its parent exits.
    private Map<Long, Long> known = Map.of();
    private long lastTicks;
    private long totalTicks;

    /// @param isRoot selects processes that belong to the app, together with their descendants
    AppProcesses(Predicate<ProcessEntry> isRoot) {
        this.isRoot = isRoot;
    }

    boolean isEmpty() {
        return running().isEmpty();
    }

    /// Returns the fields of the reply to `USAGE`.
    synchronized List<String> usage() {
        List<ProcessEntry> members = scan();
        long ticks = 0;
        long memoryBytes = 0;
        for (ProcessEntry member : members) {
            ticks += member.cpuTicks();
            memoryBytes += member.memoryBytes();
        }
        // The sum decreases when a process exits whose parent is not part of the app.
        totalTicks += Math.max(0, ticks - lastTicks);
        lastTicks = ticks;
        return List.of(
                Long.toString(totalTicks * NANOS_PER_TICK),
                Long.toString(memoryBytes),
                Integer.toString(members.size()),
                Boolean.toString(TerminalCommands.anyRunning(members)));
    }

    void signal(String name) throws IOException, InterruptedException {
        if (!SIGNALS.contains(name)) throw new IOException("unknown signal " + name);
        switch (name) {
            case "KILL" -> kill();
            case "TERM" -> terminate();
            default -> {
                // Java sends only TERM and KILL by itself, and a native call needs much more memory than a shell.
                List<String> command =
                        new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$@\" 2>/dev/null", "sh", name));
                for (long pid : running()) command.add(Long.toString(pid));
                new ProcessBuilder(command).inheritIO().start().waitFor(SIGNAL_TIMEOUT);
            }
        }
    }

    void terminate() {
        for (long pid : running()) ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy);
    }

    /// Sends TERM, and kills the processes that are left after the timeout.
    void stop(Duration timeout) throws InterruptedException {
        terminate();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!isEmpty() && deadline - System.nanoTime() > 0) Thread.sleep(POLL_INTERVAL);
        kill();
    }

    /// Repeats the signal, because a process may fork between the scan and the signal.
    private void kill() throws InterruptedException {
        for (int round = 0; round < MAX_KILL_ROUNDS; round++) {
            List<Long> pids = running();
            if (pids.isEmpty()) return;
            for (long pid : pids) ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private List<Long> running() {
        List<Long> pids = new ArrayList<>();
        for (ProcessEntry member : scan()) if (!member.isZombie()) pids.add(member.pid());
        return pids;
    }

    private synchronized List<ProcessEntry> scan() {
        List<ProcessEntry> members = new ArrayList<>();
        Map<Long, List<ProcessEntry>> othersByParent = new HashMap<>();
        for (ProcessEntry process : ProcessEntry.all())
            if (known.getOrDefault(process.pid(), -1L) == process.start() || isRoot.test(process)) members.add(process);
            else
                othersByParent
                        .computeIfAbsent(process.parent(), _ -> new ArrayList<>())
                        .add(process);
        Map<Long, Long> found = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            ProcessEntry member = members.get(i);
            found.put(member.pid(), member.start());
            members.addAll(othersByParent.getOrDefault(member.pid(), List.of()));
        }
        known = found;
        return members;
    }
}
