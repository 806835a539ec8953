package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.ExpectedUsers;

/// The target number of free machines. The `min-free` setting, the calendar and a surge of arrivals each demand a
/// number, and the highest applies.
/// @param blocksScaleIn whether surplus machines must be kept, because users are expected or a surge is in progress
record ScalingTarget(int warm, String reason, boolean blocksScaleIn) {
    /// A burst of unexpected users, after which extra machines are kept warm for a while. Knative's panic mode
    /// works the same way.
    record Surge(int warm, int arrived, Instant until) {
        static final Surge NONE = new Surge(0, 0, Instant.EPOCH);
        private static final Duration DURATION = Duration.ofMinutes(10);

        /// @param arrived the number of users who arrived within `PoolQueue.ARRIVAL_WINDOW`
        /// @param free the number of free machines
        /// @param stillExpected the number of users that the calendar still expects
        Surge after(int arrived, int free, int stillExpected, Instant now) {
            boolean isSurge = stillExpected == 0 && arrived > 1 && arrived > 2 * free && 2 * arrived >= warm;
            if (isSurge) return new Surge(2 * arrived, arrived, now.plus(DURATION));
            return until.isAfter(now) ? this : NONE;
        }
    }

    static ScalingTarget of(PoolRules rules, Collection<Slot> slots, Surge surge, Instant now) {
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH)
            return new ScalingTarget(0, "each machine is launched on demand for its user", false);
        List<ExpectedUsers> open = open(rules, now);
        int expected = stillExpected(rules, slots, now);
        ScalingTarget scalingTarget = new ScalingTarget(rules.minFree(), "min-free is " + rules.minFree(), false);
        if (expected > scalingTarget.warm)
            scalingTarget = new ScalingTarget(expected, reason(open, expected, now), true);
        if (surge.warm() > scalingTarget.warm)
            scalingTarget = new ScalingTarget(
                    surge.warm(),
                    surge.arrived() + " users arrived in the last " + DurationFormat.format(PoolQueue.ARRIVAL_WINDOW),
                    true);
        boolean blocksScaleIn = !open.isEmpty() || surge.warm() > 0;
        return scalingTarget.warm > rules.max()
                ? new ScalingTarget(
                        rules.max(),
                        scalingTarget.reason + ", and the pool's maximum size is " + rules.max(),
                        blocksScaleIn)
                : new ScalingTarget(scalingTarget.warm, scalingTarget.reason, blocksScaleIn);
    }

    /// Returns how many of the users in the calendar have not arrived yet. Each machine reports when it was
    /// assigned, so the count stays correct when Carrel restarts.
    static int stillExpected(PoolRules rules, Collection<Slot> slots, Instant now) {
        List<ExpectedUsers> open = open(rules, now);
        if (open.isEmpty()) return 0;
        Instant since = open.stream()
                .map(ExpectedUsers::from)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .minus(rules.pace().lead());
        long arrived = slots.stream()
                .filter(slot -> slot.state() instanceof SlotState.Assigned assigned
                        && !assigned.since().isBefore(since))
                .count();
        return (int) Math.max(0, open.stream().mapToInt(ExpectedUsers::users).sum() - arrived);
    }

    private static List<ExpectedUsers> open(PoolRules rules, Instant now) {
        return rules.expected().stream()
                .filter(entry -> entry.isOpen(now, rules.pace().lead()))
                .toList();
    }

    private static String reason(List<ExpectedUsers> open, int stillExpected, Instant now) {
        int users = open.stream().mapToInt(ExpectedUsers::users).sum();
        String titles = open.stream().map(ExpectedUsers::title).limit(3).collect(Collectors.joining(" and "));
        Instant from = open.stream()
                .map(ExpectedUsers::from)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        String when = from.isAfter(now) ? ", starting in " + DurationFormat.format(Duration.between(now, from)) : "";
        String arrived = stillExpected == users ? "" : "; " + (users - stillExpected) + " of them have arrived";
        return users + " users are expected for " + titles + when + arrived;
    }
}
