package org.carrel.feature.usage.model;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.feature.usage.api.MachineObservation;
import org.carrel.feature.usage.api.MachineObservation.Running;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;

/// Computes the usage periods of cloud instances.
///
/// The pool engine reports when an instance started and stopped (a `MachineRun`), which determines the cost. Pool
/// managers observe what the instance was used for, but their observations may be late or overlap. Both kinds of record
/// are therefore stored unchanged, and `reconcile` combines them at query time.
public final class MachinePeriods {
    /// An instance type and its price.
    /// @param type the engine's name for the type, such as `t3.large`
    /// @param hourCost the price per hour, in millionths of the currency unit
    public record Model(String type, long hourCost) {}

    /// A finished run, together with the instance type and price.
    public record FinishedRun(MachineRun run, Model model) {}

    private MachinePeriods() {}

    /// Returns the current usage period of the cloud instance in a slot, based on the slot's state.
    /// @param before the instance's latest period that this pool manager knows
    /// @return empty if the slot has no running instance
    public static Optional<UsagePeriod> observe(
            Optional<UsagePeriod> before,
            MachineObservation seen,
            Model model,
            Function<Owner, Set<String>> groups,
            Instant time) {
        Instant now = time.truncatedTo(ChronoUnit.MILLIS);
        return switch (seen) {
            case MachineObservation.Off _ -> Optional.empty();
            case Running running -> Optional.of(continueOrStart(before, running, model, groups, now));
            case MachineObservation.Stopping _ -> before.map(period -> extend(period, model, now));
        };
    }

    private static UsagePeriod continueOrStart(
            Optional<UsagePeriod> before, Running seen, Model model, Function<Owner, Set<String>> groups, Instant now) {
        SlotToken token = seen.token();
        Owner owner = seen.user().isPresent() ? seen.user().get() : Role.ITSELF.of(token.pool());
        Optional<UsagePeriod> ofOwner = before.filter(period -> period.owner().equals(owner));
        // The first observation never counts as idle, because other pool managers may have seen the instance in use.
        UsageCategory use = ofOwner.isEmpty() && seen.use() == UsageCategory.IDLE ? UsageCategory.USED : seen.use();
        Optional<UsagePeriod> same =
                ofOwner.filter(period -> period.subject().name().equals(token.text()) && period.use() == use);
        if (same.isPresent()) return extend(same.get(), model, now);
        // The instance reports the start time of only the user's first period. Later periods start when they are
        // observed.
        Instant from =
                ofOwner.isEmpty() && seen.since().isBefore(now) ? seen.since().truncatedTo(ChronoUnit.MILLIS) : now;
        return extend(start(token, from, use, owner, groups.apply(owner), model), model, now);
    }

    private static UsagePeriod start(
            SlotToken token, Instant at, UsageCategory use, Owner owner, Set<String> groups, Model model) {
        UsagePeriod.Subject subject = new UsagePeriod.Subject(token.text(), true);
        AppId pool = new AppId(token.pool());
        return new UsagePeriod(
                subject, at, at, use, owner, groups, pool, model.type(), "", ResourceConsumption.NOTHING);
    }

    private static UsagePeriod extend(UsagePeriod period, Model model, Instant until) {
        Instant end = until.isAfter(period.until()) ? until : period.until();
        return period.extend(end, cost(model, period.from(), end));
    }

    private static ResourceConsumption cost(Model model, Instant from, Instant until) {
        double hours = Duration.between(from, until).toMillis() / 3.6e6;
        return new ResourceConsumption(0, 0, Math.round(hours * model.hourCost()));
    }

    /// Returns the billable, non-overlapping usage periods of one cloud instance:
    /// * The periods of a finished run cover exactly the time that the pool engine reported.
    /// * If two observed periods overlap, the later one wins.
    /// * A gap at the start of a run counts as boot time.
    /// * Any other gap extends the preceding period.
    /// @param seen the periods of this instance, observed by any number of pool managers
    /// @param runs the finished runs
    public static List<UsagePeriod> reconcile(SlotToken token, List<UsagePeriod> seen, List<FinishedRun> runs) {
        List<UsagePeriod> byTime =
                seen.stream().sorted(Comparator.comparing(UsagePeriod::from)).toList();
        List<UsagePeriod> settled = new ArrayList<>();
        Instant lastRunEnd = Instant.MIN;
        for (FinishedRun finishedRun : runs.stream()
                .sorted(Comparator.comparing(it -> it.run().from()))
                .toList()) {
            settled.addAll(periodsOfRun(token, byTime, finishedRun));
            lastRunEnd = finishedRun.run().until();
        }
        settled.addAll(periodsOfCurrentRun(byTime, lastRunEnd));
        return settled;
    }

    private static List<UsagePeriod> periodsOfRun(SlotToken token, List<UsagePeriod> byTime, FinishedRun finishedRun) {
        Instant from = finishedRun.run().from().truncatedTo(ChronoUnit.MILLIS);
        Instant until = finishedRun.run().until().truncatedTo(ChronoUnit.MILLIS);
        Owner nobody = Role.ITSELF.of(token.pool());
        UsagePeriod present = start(token, from, UsageCategory.BOOTING, nobody, Set.of(), finishedRun.model());
        List<UsagePeriod> periods = new ArrayList<>();
        for (UsagePeriod next : byTime) {
            if (!next.from().isBefore(until)) break;
            if (!next.until().isAfter(from)) continue;
            Instant boundary = next.from().isAfter(from) ? next.from() : from;
            if (boundary.isAfter(present.from())) periods.add(endingAt(present, boundary, finishedRun.model()));
            present = startingAt(next, boundary);
        }
        periods.add(endingAt(present, until, finishedRun.model()));
        return periods;
    }

    /// Returns the periods observed so far for an instance that is still running.
    private static List<UsagePeriod> periodsOfCurrentRun(List<UsagePeriod> byTime, Instant after) {
        List<UsagePeriod> periods = new ArrayList<>();
        for (int i = 0; i < byTime.size(); i++) {
            UsagePeriod period = byTime.get(i);
            if (period.from().isBefore(after)) continue;
            boolean overlaps = i + 1 < byTime.size() && byTime.get(i + 1).from().isBefore(period.until());
            Instant until = overlaps ? byTime.get(i + 1).from() : period.until();
            long whole = period.length().toMillis();
            long part = Duration.between(period.from(), until).toMillis();
            if (part > 0)
                periods.add(period.between(period.from(), until, period.drawn().part(0, part, whole)));
        }
        return periods;
    }

    private static UsagePeriod startingAt(UsagePeriod period, Instant from) {
        return period.between(from, from, ResourceConsumption.NOTHING);
    }

    private static UsagePeriod endingAt(UsagePeriod period, Instant until, Model model) {
        return period.between(period.from(), until, cost(model, period.from(), until));
    }
}
