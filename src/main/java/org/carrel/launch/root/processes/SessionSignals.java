package org.carrel.launch.root.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.carrel.launch.Signal;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends signals to all processes of a session.
public record SessionSignals(String boot, Cgroups cgroups, ProcessFinder finder) {
    private static final Logger log = LoggerFactory.getLogger(SessionSignals.class);

    /// The timeout for two waits that involve the session's wrapper shell (`Shim`). `send` waits for the wrapper to
    /// start the program. `kill` waits for the other processes to exit before it kills the wrapper.
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    /// How long the session's wrapper shell may take to record the exit status of a killed program. On a busy
    /// machine, the shell has to wait for a CPU.
    private static final Duration EXIT_STATUS_TIMEOUT = Duration.ofSeconds(5);

    /// How long to wait for killed processes. A process that survives longer is blocked in the kernel, for example
    /// on an unreachable file server.
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_LOGGED_PIDS = 20;
    private static final long PAUSE_MILLIS = 5;

    public void send(SessionLeader leader, Signal signal) throws IOException {
        if (signal == Signal.KILL) kill(leader);
        else sendToMembers(leader, signal);
    }

    /// Returns the Linux signal number on x86-64 and arm64.
    static int number(Signal signal) {
        return switch (signal) {
            case INT -> 2;
            case KILL -> 9;
            case USR1 -> 10;
            case USR2 -> 12;
            case TERM -> 15;
            case STOP -> 19;
        };
    }

    /// Sends a signal to all processes of the session. The session's wrapper shell ignores the signal. If only that
    /// shell is running, the method therefore first waits briefly for the program to start.
    private void sendToMembers(SessionLeader leader, Signal signal) throws IOException {
        long deadline = System.nanoTime() + SHORT_WAIT.toNanos();
        List<ProcStat> members = finder.members(leader);
        while (members.size() == 1 && Proc.isAlive(leader, boot) && System.nanoTime() < deadline) {
            pause(PAUSE_MILLIS);
            members = finder.members(leader);
        }
        for (ProcStat member : members)
            // The shell cannot ignore SIGSTOP, and must keep running to record the exit status.
            if (signal != Signal.STOP || !member.is(leader))
                NativeCalls.signal(
                        member.pid(), number(signal), () -> SessionProcesses.isStillMember(member, leader, boot));
    }

    /// Kills all processes of a session. The session's wrapper shell is killed last, so that it can record the exit
    /// status.
    ///
    /// The method repeats until no process is left, because new processes can appear. A process may fork, or the
    /// wrapper may be about to start the program.
    public void kill(SessionLeader leader) throws IOException {
        // Timeouts are measured from when the signals were sent, because scanning a fork bomb can take a long time.
        OptionalLong firstKilled = OptionalLong.empty();
        OptionalLong allKilled = OptionalLong.empty();
        while (true) {
            Duration waited = since(firstKilled);
            List<ProcStat> members = finder.members(leader);
            if (members.isEmpty()) return;
            if (since(allKilled).compareTo(KILL_TIMEOUT) > 0) {
                log.warn(
                        "processes are still running after they were killed session={} pids={}",
                        leader.id(),
                        pids(members));
                return;
            }
            boolean shimAlone = members.stream().allMatch(it -> it.is(leader));
            boolean withShim =
                    allKilled.isPresent() || waited.compareTo(shimAlone ? EXIT_STATUS_TIMEOUT : SHORT_WAIT) > 0;
            // If only the shim is left, do not kill the whole cgroup. The process that closes the PAM session is in
            // that group and must see the shim exit.
            if (withShim && !shimAlone) cgroups.kill(leader.id());
            for (ProcStat member : members)
                if (withShim || !member.is(leader))
                    NativeCalls.signal(member.pid(), 9, () -> SessionProcesses.isStillMember(member, leader, boot));
            if (firstKilled.isEmpty()) firstKilled = OptionalLong.of(System.nanoTime());
            if (withShim && allKilled.isEmpty()) allKilled = OptionalLong.of(System.nanoTime());
            pause(PAUSE_MILLIS);
        }
    }

    private static Duration since(OptionalLong nanos) {
        return nanos.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - nanos.getAsLong());
    }

    private static List<Long> pids(List<ProcStat> members) {
        return members.stream().map(ProcStat::pid).limit(MAX_LOGGED_PIDS).toList();
    }

    static void pause(long millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a process to exit", e);
        }
    }
}
