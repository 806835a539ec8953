package org.carrel.domain.idle;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.idle.IdleVerdict.Keep;
import org.carrel.domain.idle.IdleVerdict.Stop;
import org.carrel.domain.idle.IdleVerdict.Warn;
import org.carrel.domain.text.Message;

/// Decides whether a session keeps running, and gives the reason. The first matching row applies:
///
/// | Condition | Verdict |
/// |---|---|
/// | older than `maxLife` | stop after a warning, even if in use |
/// | `after` is not set | keep |
/// | the program is busy or uses the CPU | keep |
/// | a terminal command is running | keep until `terminalIdle` after the last input, unless `after` ends later |
/// | idle for `after` | stop, even if pages are open |
/// | idle for `after` minus `warning` | warn |
/// | otherwise | keep |
///
/// Idle time is measured from the last input, the last computation or the session's start, whichever is latest. A
/// session is therefore never stopped immediately after a long computation ends.
public final class IdleDecision {
    /// The CPU usage at which a session counts as busy, in percent of one core. An idle R or Jupyter uses under 2%.
    /// A computation exceeds the threshold even on a heavily loaded machine.
    public static final double COMPUTING_PERCENT = 10;

    /// If an anonymous visitor has no page open for this long, Carrel assumes that the visitor has left. Reloading
    /// a page takes much less time.
    static final Duration VISITOR_TIMEOUT = Duration.ofMinutes(1);

    private static final String TERMINAL_COMMAND = "a background job or a terminal command is running";

    private IdleDecision() {}

    /// Returns whether the session is doing work for its user, even without user input.
    public static boolean isBusy(boolean working, double cpuPercent) {
        return working || cpuPercent >= COMPUTING_PERCENT;
    }

    public static Duration idleTime(ActivitySignals useSignals) {
        return shortest(useSignals.sinceInput(), useSignals.sinceBusy(), useSignals.age());
    }

    /// @param now the current time, which is used only to convert the remaining time into an instant
    public static IdleVerdict decide(IdlePolicy policy, ActivitySignals useSignals, Instant now) {
        Optional<IdleVerdict> byAge = byAge(policy, useSignals.age(), now);
        if (byAge.isPresent()) return byAge.get();
        Instant lifeEnds = lifeEnds(policy, useSignals.age(), now);
        if (policy.after().isEmpty()) return kept("the session has no idle timeout", Instant.MAX, lifeEnds);
        if (useSignals.working()) return kept("the session is busy", Instant.MAX, lifeEnds);
        if (useSignals.cpuPercent() >= COMPUTING_PERCENT)
            return kept(
                    "the session is using " + Math.round(useSignals.cpuPercent()) + "% of a CPU core",
                    Instant.MAX,
                    lifeEnds);
        return byUse(policy, policy.after().get(), useSignals, now, lifeEnds);
    }

    /// Decides whether to stop an anonymous visitor's session. If no page is open, the session stops after a short
    /// time, even during a computation. The reason is that visitors leave without signing out and have little work
    /// to return to.
    /// @param wasOpened false only if the session is known to have received no request
    /// @param sincePage the time since the visitor last had a page open. Empty if no open page was ever detected,
    ///     for example in a browser that does not run Carrel's script
    public static Optional<IdleVerdict> decideForVisitor(
            boolean wasOpened, Optional<Duration> sincePage, IdlePolicy policy, ActivitySignals useSignals) {
        Duration timeout =
                policy.after().filter(it -> it.compareTo(VISITOR_TIMEOUT) < 0).orElse(VISITOR_TIMEOUT);
        if (useSignals.connections() > 0 || useSignals.sinceInput().compareTo(timeout) < 0) return Optional.empty();
        if (!wasOpened && useSignals.age().compareTo(timeout) >= 0)
            return Optional.of(new Stop(Message.of("end.visitor-absent", "the visitor never opened the session")));
        return sincePage
                .filter(it -> it.compareTo(timeout) >= 0)
                .map(it -> new Stop(Message.of("end.visitor-left", "the visitor left")));
    }

    /// Decides about a session whose activity is unknown. Only the maximum lifetime applies.
    public static IdleVerdict decideWithoutUsage(IdlePolicy policy, Duration age, Instant now) {
        return byAge(policy, age, now)
                .orElseGet(() -> kept("the session is not connected", Instant.MAX, lifeEnds(policy, age, now)));
    }

    private static Instant lifeEnds(IdlePolicy policy, Duration age, Instant now) {
        return policy.maxLife().map(life -> now.plus(life.minus(age))).orElse(Instant.MAX);
    }

    private static Optional<IdleVerdict> byAge(IdlePolicy policy, Duration age, Instant now) {
        if (policy.maxLife().isEmpty()) return Optional.empty();
        Duration life = policy.maxLife().get();
        Duration left = life.minus(age);
        if (!left.isPositive())
            return Optional.of(new Stop(Message.of(
                    "end.lifetime",
                    "the session reached its maximum lifetime of {time}",
                    DurationFormat.message(life))));
        if (left.compareTo(warningPeriod(life, policy)) <= 0)
            return Optional.of(new Warn(
                    "the session will reach its maximum lifetime of " + DurationFormat.format(life) + " in "
                            + DurationFormat.format(left),
                    now.plus(left),
                    true));
        return Optional.empty();
    }

    private static IdleVerdict byUse(
            IdlePolicy policy, Duration after, ActivitySignals useSignals, Instant now, Instant lifeEnds) {
        Duration unused = idleTime(useSignals);
        Duration left = after.minus(unused);
        if (useSignals.runsTerminalCommand()
                && policy.countsTerminalCommand(useSignals.sinceInput().plus(left)))
            return byTerminalCommand(policy, useSignals.sinceInput(), now, lifeEnds);
        Message time = DurationFormat.message(unused);
        Message unusedFor = switch (useSignals.connections()) {
            case 0 -> Message.of("end.idle", "the session has been idle for {time}", time);
            case 1 ->
                Message.of("idle.with-page", "the session has been idle for {time}, although a page is open", time);
            default ->
                Message.of(
                        "idle.with-pages",
                        "the session has been idle for {time}, although {count} pages are open",
                        time,
                        useSignals.connections());
        };
        if (!left.isPositive()) return new Stop(unusedFor);
        Instant stopsAt = now.plus(left);
        if (left.compareTo(warningPeriod(after, policy)) <= 0) return new Warn(unusedFor.text(), stopsAt);
        if (unused.equals(useSignals.sinceInput()))
            return kept("the session was last used " + ago(unused), stopsAt, lifeEnds);
        if (unused.equals(useSignals.sinceBusy()) && unused.compareTo(useSignals.age()) < 0)
            return kept("the session was last busy " + ago(unused), stopsAt, lifeEnds);
        return kept("the session started " + ago(unused), stopsAt, lifeEnds);
    }

    private static IdleVerdict byTerminalCommand(
            IdlePolicy policy, Duration sinceInput, Instant now, Instant lifeEnds) {
        if (policy.terminalIdle().isEmpty()) return kept(TERMINAL_COMMAND, Instant.MAX, lifeEnds);
        Duration timeout = policy.terminalIdle().get();
        Duration left = timeout.minus(sinceInput);
        if (left.compareTo(warningPeriod(timeout, policy)) > 0) return kept(TERMINAL_COMMAND, now.plus(left), lifeEnds);
        Message reason = Message.of(
                "idle.with-command",
                "the session has been idle for {time}, although a background job or a terminal command is running",
                DurationFormat.message(sinceInput));
        return left.isPositive() ? new Warn(reason.text(), now.plus(left)) : new Stop(reason);
    }

    private static IdleVerdict kept(String reason, Instant stopsAt, Instant lifeEnds) {
        return lifeEnds.isBefore(stopsAt) ? new Keep(reason, lifeEnds, true) : new Keep(reason, stopsAt);
    }

    /// Returns the warning period, limited to half of the timeout. Otherwise the warning would be visible almost
    /// all the time.
    static Duration warningPeriod(Duration timeout, IdlePolicy policy) {
        Duration half = timeout.dividedBy(2);
        return policy.warning().compareTo(half) < 0 ? policy.warning() : half;
    }

    private static Duration shortest(Duration... durations) {
        Duration shortest = durations[0];
        for (Duration duration : durations) if (duration.compareTo(shortest) < 0) shortest = duration;
        return shortest.isNegative() ? Duration.ZERO : shortest;
    }

    private static String ago(Duration duration) {
        return duration.toSeconds() < 10 ? "just now" : DurationFormat.format(duration) + " ago";
    }
}
