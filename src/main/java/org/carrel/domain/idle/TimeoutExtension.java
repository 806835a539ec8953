package org.carrel.domain.idle;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.text.Message;

/// Decides whether an editor gets the longer idle timeout of a session that can sleep (docs/adr/0100).
/// @param lastExtendedAt when the timeout was last extended, or empty if it never was. The next decision needs it.
public record TimeoutExtension(IdleVerdict verdict, Optional<Instant> lastExtendedAt) {
    /// The editor's situation on its node.
    /// @param isDisplaced whether the session must give up its swap space
    /// @param isCrowdedOut whether the session keeps new sessions from starting
    public record Conditions(boolean canSleep, boolean isDraining, boolean isDisplaced, boolean isCrowdedOut) {
        /// Returns why the node cannot extend the timeout now.
        public Optional<Message> obstacle() {
            if (!canSleep) return Optional.of(Message.of("idle.cannot-sleep", "the session can no longer sleep"));
            if (isDraining) return Optional.of(Message.of("idle.draining", "the server is being drained"));
            if (isDisplaced) return Optional.of(Message.of("idle.low-swap", "the server is short of swap space"));
            if (isCrowdedOut) return Optional.of(Message.of("idle.low-memory", "the server is short of memory"));
            return Optional.empty();
        }
    }

    /// @param lastExtendedAt the value from the previous decision
    public record Facts(
            Conditions conditions, boolean areHoursSpent, boolean isAsleep, Optional<Instant> lastExtendedAt) {}

    /// @param policy a policy that [SleepRules#isExtensible] accepts
    public static TimeoutExtension decide(IdlePolicy policy, ActivitySignals signals, Facts facts, Instant now) {
        Optional<Message> obstacle = facts.conditions().obstacle();
        if (obstacle.isEmpty() && !facts.areHoursSpent())
            return new TimeoutExtension(SleepRules.decideExtended(policy, signals, now), Optional.of(now));
        Optional<Instant> last = facts.lastExtendedAt();
        // Users should not wait in line for a warning that nobody can see.
        if (facts.conditions().isCrowdedOut() && signals.connections() == 0)
            last = Optional.of(now.minus(policy.warning()));
        // The timeout may have been extended before Carrel restarted.
        if (last.isEmpty() && facts.isAsleep()) last = Optional.of(now);
        if (last.isEmpty()) return new TimeoutExtension(IdleDecision.decide(policy, signals, now), Optional.empty());
        Message cause = obstacle.orElseGet(() -> Message.of("idle.hours-spent", "your weekly hours are used up"));
        return new TimeoutExtension(SleepRules.decideAfterExtension(policy, signals, last.get(), cause, now), last);
    }
}
