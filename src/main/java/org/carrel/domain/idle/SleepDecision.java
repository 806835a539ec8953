package org.carrel.domain.idle;

import java.time.Duration;
import org.carrel.domain.machine.SwapSpace;

/// Decides whether a session sleeps (docs/adr/0100). The first matching row applies:
///
/// | Condition | Decision |
/// |---|---|
/// | the session cannot use swap, or it is working | wake, or stay awake |
/// | the session is asleep | stay asleep |
/// | the swap space is nearly full | stay awake |
/// | idle for `sleepAfter` | fall asleep |
/// | otherwise | sleep if the node needs the memory |
///
/// Input wakes a session immediately, without this decision.
public sealed interface SleepDecision {
    record StayAwake() implements SleepDecision {}

    record SleepIfNeeded() implements SleepDecision {}

    record FallAsleep() implements SleepDecision {}

    /// @param mayPageOut whether more of the session's memory may go to swap
    record StayAsleep(boolean mayPageOut) implements SleepDecision {}

    record Wake() implements SleepDecision {}

    /// The facts that determine whether a session may sleep at all.
    /// @param failedRecently whether a recent page-out left nothing in swap
    record Eligibility(
            boolean nodeOvercommits, boolean belongsToApp, boolean isUnopened, int gpus, boolean failedRecently) {
        public boolean allowsSleep(IdlePolicy policy) {
            return nodeOvercommits
                    && policy.sleepAfter().isPresent()
                    && !belongsToApp
                    && !isUnopened
                    && gpus == 0
                    && !failedRecently;
        }
    }

    /// @param swap the swap space that the session can use, which is `NONE` unless its [Eligibility] allows sleep
    static SleepDecision decide(IdlePolicy policy, ActivitySignals signals, SwapSpace swap, boolean isAsleep) {
        if (!swap.exists() || !SleepRules.isQuiet(policy, signals)) return isAsleep ? new Wake() : new StayAwake();
        if (isAsleep) return new StayAsleep(SleepRules.hasRoom(swap));
        if (!SleepRules.hasRoom(swap)) return new StayAwake();
        Duration sleepAfter = policy.sleepAfter().orElseThrow();
        return IdleDecision.idleTime(signals).compareTo(sleepAfter) >= 0 ? new FallAsleep() : new SleepIfNeeded();
    }
}
