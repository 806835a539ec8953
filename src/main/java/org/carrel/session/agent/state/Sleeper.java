package org.carrel.session.agent.state;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.carrel.domain.idle.SleepRules;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Sleep;
import org.carrel.launch.MemoryControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One sleep of one session, which lasts until the session wakes. This class moves the session's memory to swap and
/// keeps it there.
public final class Sleeper {
    private static final Logger log = LoggerFactory.getLogger(Sleeper.class);
    /// A smaller change is worth neither another page-out nor an update to the other nodes.
    private static final long MIN_CHANGE_BYTES = 16L << 20;

    private record PageOut(int number, Instant at, MemoryUse left) {}

    private final AgentContext agentContext;
    private final SessionRuntime runtime;
    private final Instant since;
    private final Instant lastInput;
    private volatile Optional<PageOut> lastPageOut = Optional.empty();
    private volatile boolean isPagingOut;
    private volatile boolean isMeasured;
    private volatile long reportedSwapBytes;

    /// @param lastInput the last input that was known when the session was found to be idle
    public Sleeper(AgentContext agentContext, SessionRuntime runtime, Instant since, Instant lastInput) {
        this.agentContext = agentContext;
        this.runtime = runtime;
        this.since = since;
        this.lastInput = lastInput;
    }

    public boolean isPagingOut() {
        return isPagingOut;
    }

    public boolean hasNewInput() {
        return !runtime.lastInput().equals(lastInput);
    }

    /// Returns whether the first page-out left nothing in swap.
    public boolean hasFailed() {
        return lastPageOut
                .filter(it -> it.number() == 1 && it.left().swapBytes() == 0)
                .isPresent();
    }

    public Sleep describe(boolean isExpendable) {
        long swapBytes = runtime.pagedMemory().swapBytes();
        if (reportedSwapBytes == 0 || Math.abs(swapBytes - reportedSwapBytes) >= MIN_CHANGE_BYTES)
            reportedSwapBytes = swapBytes;
        return new Sleep(since, reportedSwapBytes, isExpendable);
    }

    /// Measures where the session's memory is, and returns the `SleepRules.pageInNanos` since the last measurement.
    public long measure() throws IOException {
        long before = runtime.pagedMemory().swapBytes();
        Handle handle = runtime.record().handle().orElseThrow();
        Optional<MemoryControl> control = agentContext.capability(handle, MemoryControl.class);
        if (control.isPresent()) control.get().memoryUse(handle).ifPresent(runtime::recordPagedMemory);
        isMeasured = true;
        return SleepRules.pageInNanos(before, runtime.pagedMemory().swapBytes());
    }

    /// @param isUrgent whether the pause between page-outs stays at its minimum
    public void pageOutIfDue(Executor pager, Duration sleepAfter, boolean isUrgent) {
        // After a restart of Carrel, most sleepers are in swap already.
        if (!isPagingOut
                && lastPageOut.isEmpty()
                && isMeasured
                && runtime.pagedMemory().swapBytes() > runtime.pagedMemory().residentBytes())
            lastPageOut = Optional.of(new PageOut(1, agentContext.now(), runtime.pagedMemory()));
        if (isPagingOut
                || !lastPageOut
                        .map(last ->
                                isDueAgain(last, SleepRules.pageOutPause(sleepAfter, isUrgent ? 1 : last.number())))
                        .orElse(true)) return;
        isPagingOut = true;
        pager.execute(this::pageOut);
    }

    /// Pages out, without the usual pause, the memory that has come back since the last page-out.
    /// @return whether a page-out is in progress
    public boolean pageOutIfGrown(Executor pager, MemoryUse use) {
        if (isPagingOut) return true;
        long leftBytes = lastPageOut.map(it -> it.left().residentBytes()).orElse(0L);
        if (use.residentBytes() - leftBytes < MIN_CHANGE_BYTES) return false;
        isPagingOut = true;
        pager.execute(this::pageOut);
        return true;
    }

    private boolean isDueAgain(PageOut last, Duration pause) {
        MemoryUse use = runtime.pagedMemory();
        // A page-out that ran out of time leaves much behind, although nothing has come back.
        long expectedBytes = Math.min(last.left().residentBytes(), use.totalBytes() / 4);
        return use.residentBytes() - expectedBytes >= MIN_CHANGE_BYTES
                && !agentContext.now().isBefore(last.at().plus(pause));
    }

    private void pageOut() {
        Handle handle = runtime.record().handle().orElseThrow();
        MemoryControl control =
                agentContext.capability(handle, MemoryControl.class).orElseThrow();
        Instant startedAt = agentContext.now();
        try {
            if (isWanted()) control.pageOut(handle, () -> isWanted() && SleepRules.hasRoom(control.swap()));
            measure();
        } catch (IOException e) {
            if (isWanted())
                log.warn(
                        "could not page out session session={} cause={}",
                        runtime.record().id(),
                        e.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            int number = lastPageOut.map(PageOut::number).orElse(0) + 1;
            lastPageOut = Optional.of(new PageOut(number, startedAt, runtime.pagedMemory()));
            isPagingOut = false;
        }
    }

    private boolean isWanted() {
        return runtime.sleeper().equals(Optional.of(this))
                && !hasNewInput()
                && runtime.record().progress().end().isEmpty();
    }
}
