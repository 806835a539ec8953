package org.carrel.launch.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.carrel.launch.Launcher.Signal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signals to all processes of a session.
record SessionSignals(String boot, Cgroups cgroups) {
    private static final Logger log = LoggerFactory.getLogger(SessionSignals.class);

    /// how long the shim may take to start its program, and a family to die without it
    private static final Duration MOMENT = Duration.ofSeconds(1);

    /// how long the shim may take to record the end of a killed program; on a busy machine it waits for a core
    private static final Duration LAST_WORD = Duration.ofSeconds(5);

    /// a process that can't be killed for so long waits for something in the kernel, a lost file server for example
    private static final Duration KILL_PATIENCE = Duration.ofSeconds(2);

    private static final int MOST_TOLD = 20;

    void send(Identity leader, Signal signal) throws IOException {
        if (signal == Signal.KILL) kill(leader);
        else send(leader, number(signal));
    }

    /// as Linux numbers them on x86-64 and arm64
    static int number(Signal signal) {
        return switch (signal) {
            case INT -> 2;
            case KILL -> 9;
            case USR1 -> 10;
            case USR2 -> 12;
            case TERM -> 15;
        };
    }

    /// The shim alone would swallow it, so for a moment after a start this waits for the program itself.
    private void send(Identity leader, int signal) throws IOException {
        long deadline = System.nanoTime() + MOMENT.toNanos();
        List<ProcStat> members = SessionProcesses.of(leader, boot);
        while (members.size() == 1 && leader.isAlive(boot) && System.nanoTime() < deadline) {
            pause();
            members = SessionProcesses.of(leader, boot);
        }
        for (ProcStat member : members)
            NativeCalls.signal(member.pid(), signal, () -> SessionProcesses.isStill(member, leader, boot));
    }

    /// Everything but the shim first, so that it can record the end; the shim too when it stays. In rounds: a
    /// process may fork while its family is being counted, and a shim that was about to start the program starts
    /// it meanwhile, which would outlive it. So until nothing is left at all.
    void kill(Identity leader) throws IOException {
        // each time is counted from signals that were sent: counting a family that forks without end takes long
        OptionalLong firstKilled = OptionalLong.empty();
        OptionalLong allKilled = OptionalLong.empty();
        while (true) {
            Duration waited = since(firstKilled);
            List<ProcStat> members = SessionProcesses.of(leader, boot);
            if (members.isEmpty()) return;
            if (since(allKilled).compareTo(KILL_PATIENCE) > 0) {
                log.warn(
                        "processes are still running after they were killed session={} pids={}",
                        leader.id(),
                        pids(members));
                return;
            }
            boolean shimAlone = members.stream().allMatch(leader::is);
            boolean withShim = allKilled.isPresent() || waited.compareTo(shimAlone ? LAST_WORD : MOMENT) > 0;
            // where the shim alone is left, who waits in its group to close a session of PAM is to see its end
            if (withShim && !shimAlone) cgroups.kill(leader.id());
            for (ProcStat member : members)
                if (withShim || !leader.is(member))
                    NativeCalls.signal(member.pid(), 9, () -> SessionProcesses.isStill(member, leader, boot));
            if (firstKilled.isEmpty()) firstKilled = OptionalLong.of(System.nanoTime());
            if (withShim && allKilled.isEmpty()) allKilled = OptionalLong.of(System.nanoTime());
            pause();
        }
    }

    private static Duration since(OptionalLong nanos) {
        return nanos.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - nanos.getAsLong());
    }

    private static List<Long> pids(List<ProcStat> members) {
        return members.stream().map(ProcStat::pid).limit(MOST_TOLD).toList();
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a process to exit", e);
        }
    }
}
