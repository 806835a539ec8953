package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.ExpectedUsers;

/// How many machines are to be free: the most that any reason asks for.
/// @param isSteady nothing may be let go: users are expected, or a rush is on
record ScalingTarget(int warm, String because, boolean isSteady) {
    /// More users than expected came in a short time; so many machines are kept ready for a while.
    /// Knative's panic mode does the same.
    record Rush(int warm, int came, Instant until) {
        static final Rush NONE = new Rush(0, 0, Instant.EPOCH);
        private static final Duration LIFE = Duration.ofMinutes(10);

        /// @param came  within `PoolLine.LATELY`
        /// @param free  machines
        /// @param still expected by the calendar
        Rush after(int came, int free, int still, Instant now) {
            boolean isRush = still == 0 && came > 1 && came > 2 * free && 2 * came >= warm;
            if (isRush) return new Rush(2 * came, came, now.plus(LIFE));
            return until.isAfter(now) ? this : NONE;
        }
    }

    static ScalingTarget of(PoolRules rules, Collection<Slot> slots, Rush rush, Instant now) {
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH)
            return new ScalingTarget(0, "each machine is launched on demand for its user", false);
        List<ExpectedUsers> open = open(rules, now);
        int expected = stillExpected(rules, slots, now);
        ScalingTarget scalingTarget = new ScalingTarget(rules.minFree(), "min-free is " + rules.minFree(), false);
        if (expected > scalingTarget.warm)
            scalingTarget = new ScalingTarget(expected, because(open, expected, now), true);
        if (rush.warm() > scalingTarget.warm)
            scalingTarget = new ScalingTarget(
                    rush.warm(),
                    rush.came() + " users arrived in the last " + DurationFormat.words(PoolLine.LATELY),
                    true);
        boolean isSteady = !open.isEmpty() || rush.warm() > 0;
        return scalingTarget.warm > rules.max()
                ? new ScalingTarget(
                        rules.max(),
                        scalingTarget.because + ", and the pool's maximum size is " + rules.max(),
                        isSteady)
                : new ScalingTarget(scalingTarget.warm, scalingTarget.because, isSteady);
    }

    /// Users of the calendar who haven't come yet. Who came is counted by what the machines themselves say, so it
    /// is the same after a restart.
    static int stillExpected(PoolRules rules, Collection<Slot> slots, Instant now) {
        List<ExpectedUsers> open = open(rules, now);
        if (open.isEmpty()) return 0;
        Instant since = open.stream()
                .map(ExpectedUsers::from)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .minus(rules.pace().lead());
        long came = slots.stream()
                .filter(slot -> slot.state() instanceof SlotState.Assigned assigned
                        && !assigned.since().isBefore(since))
                .count();
        return (int) Math.max(0, open.stream().mapToInt(ExpectedUsers::users).sum() - came);
    }

    private static List<ExpectedUsers> open(PoolRules rules, Instant now) {
        return rules.expected().stream()
                .filter(entry -> entry.isOpen(now, rules.pace().lead()))
                .toList();
    }

    private static String because(List<ExpectedUsers> open, int still, Instant now) {
        int users = open.stream().mapToInt(ExpectedUsers::users).sum();
        String titles = open.stream().map(ExpectedUsers::title).limit(3).collect(Collectors.joining(" and "));
        Instant from = open.stream()
                .map(ExpectedUsers::from)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        String when = from.isAfter(now) ? ", starting in " + DurationFormat.words(Duration.between(now, from)) : "";
        String came = still == users ? "" : "; " + (users - still) + " of them have arrived";
        return users + " users are expected for " + titles + when + came;
    }
}
