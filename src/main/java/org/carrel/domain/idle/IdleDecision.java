package org.carrel.domain.idle;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.idle.IdleVerdict.Keep;
import org.carrel.domain.idle.IdleVerdict.Stop;
import org.carrel.domain.idle.IdleVerdict.Warn;

/// Decides whether a session goes on, and says why. The first line that fits decides:
///
/// | when | verdict |
/// |---|---|
/// | older than `maxLife` | stop, even in use; warned before |
/// | no `after` | keep |
/// | its program works, or it computes | keep |
/// | unused for `after` | stop, even with pages open |
/// | unused for `after` less `warning` | warn |
/// | else | keep |
///
/// Unused is counted from the last input, the last work and the start, whichever came last: so nobody finds a session
/// stopped in the moment in which its long computation ended.
public final class IdleDecision {
    /// of one core. Above what an idle R or Jupyter uses for its own housekeeping (under 2 %), below what a computation
    /// gets on a crowded machine.
    public static final double COMPUTING_PERCENT = 10;

    /// without a page, after which a visitor has left; a page that is loaded again is back in a moment
    static final Duration LEFT = Duration.ofMinutes(1);

    private IdleDecision() {}

    /// Whether it is doing something for its user although nobody types.
    public static boolean isBusy(boolean working, double cpuPercent) {
        return working || cpuPercent >= COMPUTING_PERCENT;
    }

    /// @param now only to turn what is left into a time of day
    public static IdleVerdict judge(IdlePolicy rule, UseSignals useSignals, Instant now) {
        Optional<IdleVerdict> byAge = byAge(rule, useSignals, now);
        if (byAge.isPresent()) return byAge.get();
        Instant lifeEnds = rule.maxLife()
                .map(life -> now.plus(life.minus(useSignals.age())))
                .orElse(Instant.MAX);
        if (rule.after().isEmpty()) return kept("the session has no idle timeout", Instant.MAX, lifeEnds);
        if (useSignals.working()) return kept("the session is busy", Instant.MAX, lifeEnds);
        if (useSignals.cpuPercent() >= COMPUTING_PERCENT)
            return kept(
                    "the session is using " + Math.round(useSignals.cpuPercent()) + "% of a CPU core",
                    Instant.MAX,
                    lifeEnds);
        return byUse(rule, rule.after().get(), useSignals, now, lifeEnds);
    }

    /// Visitors leave without a word, and can't come back to much. So their session ends soon after its last page was
    /// closed, or when none was ever opened; also while it computes.
    /// @param came      something of it was asked for, or nobody can tell
    /// @param sincePage since a page of theirs was last open; empty when none was seen to be, as in browsers
    ///                  that run no script of ours
    public static Optional<IdleVerdict> judgeLeft(
            boolean came, Optional<Duration> sincePage, IdlePolicy rule, UseSignals useSignals) {
        Duration patience = rule.after().filter(it -> it.compareTo(LEFT) < 0).orElse(LEFT);
        if (useSignals.connections() > 0 || useSignals.sinceInput().compareTo(patience) < 0) return Optional.empty();
        if (!came && useSignals.age().compareTo(patience) >= 0)
            return Optional.of(new Stop("the visitor never opened the session"));
        return sincePage.filter(it -> it.compareTo(patience) >= 0).map(it -> new Stop("the visitor left"));
    }

    private static Optional<IdleVerdict> byAge(IdlePolicy rule, UseSignals useSignals, Instant now) {
        if (rule.maxLife().isEmpty()) return Optional.empty();
        Duration life = rule.maxLife().get();
        Duration left = life.minus(useSignals.age());
        if (!left.isPositive())
            return Optional.of(new Stop("the session reached its maximum lifetime of " + DurationFormat.words(life)));
        if (left.compareTo(notice(life, rule)) <= 0)
            return Optional.of(new Warn(
                    "the session will reach its maximum lifetime of " + DurationFormat.words(life) + " in "
                            + DurationFormat.words(left),
                    now.plus(left),
                    true));
        return Optional.empty();
    }

    private static IdleVerdict byUse(
            IdlePolicy rule, Duration after, UseSignals useSignals, Instant now, Instant lifeEnds) {
        Duration unused = least(useSignals.sinceInput(), useSignals.sinceBusy(), useSignals.age());
        Duration left = after.minus(unused);
        String pages = useSignals.connections() == 0
                ? ""
                : useSignals.connections() == 1
                        ? ", although a page is open"
                        : ", although " + useSignals.connections() + " pages are open";
        String unusedFor = "the session has been idle for " + DurationFormat.words(unused) + pages;
        if (!left.isPositive()) return new Stop(unusedFor);
        Instant stopsAt = now.plus(left);
        if (left.compareTo(notice(after, rule)) <= 0) return new Warn(unusedFor, stopsAt);
        if (unused.equals(useSignals.sinceInput()))
            return kept("the session was last used " + ago(unused), stopsAt, lifeEnds);
        if (unused.equals(useSignals.sinceBusy()) && unused.compareTo(useSignals.age()) < 0)
            return kept("the session was last busy " + ago(unused), stopsAt, lifeEnds);
        return kept("the session started " + ago(unused), stopsAt, lifeEnds);
    }

    private static IdleVerdict kept(String reason, Instant stopsAt, Instant lifeEnds) {
        return lifeEnds.isBefore(stopsAt) ? new Keep(reason, lifeEnds, true) : new Keep(reason, stopsAt);
    }

    /// A warning longer than half of the whole would leave hardly a moment without one.
    private static Duration notice(Duration whole, IdlePolicy rule) {
        Duration half = whole.dividedBy(2);
        return rule.warning().compareTo(half) < 0 ? rule.warning() : half;
    }

    private static Duration least(Duration... durations) {
        Duration least = durations[0];
        for (Duration duration : durations) if (duration.compareTo(least) < 0) least = duration;
        return least.isNegative() ? Duration.ZERO : least;
    }

    private static String ago(Duration duration) {
        return duration.toSeconds() < 10 ? "just now" : DurationFormat.words(duration) + " ago";
    }
}
