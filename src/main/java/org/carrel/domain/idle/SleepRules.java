package org.carrel.domain.idle;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.text.Message;

/// The rules for sleeping sessions (docs/adr/0100). [SleepDecision] says when a session sleeps.
public final class SleepRules {
    /// The default idle timeout of an editor that can sleep.
    public static final Duration EXTENDED_TIMEOUT = Duration.ofDays(7);
    private static final Duration MAX_PAGE_OUT_PAUSE = Duration.ofHours(6);
    /// About twice the CPU time that the kernel was measured to need for reading a byte from swap.
    private static final long PAGE_IN_NANOS_PER_BYTE = 5;

    private SleepRules() {}

    /// Returns whether the session does no work that would keep it awake.
    static boolean isQuiet(IdlePolicy policy, ActivitySignals signals) {
        return !IdleDecision.isBusy(signals.working(), signals.cpuPercent())
                && !(signals.runsTerminalCommand() && policy.countsTerminalCommand(signals.sinceInput()));
    }

    /// Returns whether sleep may extend this policy's timeout. It never extends one that somebody has chosen.
    public static boolean isExtensible(IdlePolicy policy) {
        return policy.usual() && policy.after().equals(IdlePolicy.DEFAULT.after());
    }

    static IdleVerdict decideExtended(IdlePolicy policy, ActivitySignals signals, Instant now) {
        return IdleDecision.decide(policy.withTimeout(EXTENDED_TIMEOUT), signals, now);
    }

    /// Decides about a session that has lost its extended timeout. The user still gets the whole warning period, so
    /// a cause that passes quickly stops nothing.
    /// @param cause why the timeout is no longer extended, as a clause
    static IdleVerdict decideAfterExtension(
            IdlePolicy policy, ActivitySignals signals, Instant lastExtendedAt, Message cause, Instant now) {
        Duration afterWarning =
                IdleDecision.idleTime(signals).plus(Duration.between(now, lastExtendedAt.plus(policy.warning())));
        Duration timeout = Collections.max(List.of(policy.after().orElseThrow(), afterWarning));
        IdleVerdict verdict = IdleDecision.decide(policy.withTimeout(timeout), signals, now);
        if (verdict.equals(decideExtended(policy, signals, now))) return verdict;
        return switch (verdict) {
            case IdleVerdict.Keep keep -> keep;
            case IdleVerdict.Warn warn -> new IdleVerdict.Warn(warn.reason() + "; " + cause, warn.stopsAt());
            case IdleVerdict.Stop stop -> new IdleVerdict.Stop(stop.message().then(cause));
        };
    }

    /// Returns whether more memory may go to swap. The last twentieth is left to the kernel.
    public static boolean hasRoom(SwapSpace swap) {
        return roomBytes(swap) > 0;
    }

    public static long roomBytes(SwapSpace swap) {
        return Math.max(0, swap.freeBytes() - swap.totalBytes() / 20);
    }

    /// Returns how long to wait before a sleeping session is paged out again. R's garbage collector keeps bringing
    /// the heap back, so the pause doubles each time, to spare the disk.
    /// @param pageOuts how often the session was paged out during this sleep, at least 1
    public static Duration pageOutPause(Duration sleepAfter, int pageOuts) {
        return Collections.min(List.of(sleepAfter.multipliedBy(1L << Math.min(pageOuts - 1, 20)), MAX_PAGE_OUT_PAUSE));
    }

    /// Returns the CPU time that reading from swap can explain. If this time counted as work, each garbage collection
    /// would restart the idle timeout.
    public static long pageInNanos(long swapBytesBefore, long swapBytes) {
        return Math.max(0, swapBytesBefore - swapBytes) * PAGE_IN_NANOS_PER_BYTE;
    }
}
