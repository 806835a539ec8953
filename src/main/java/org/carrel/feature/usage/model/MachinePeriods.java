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
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState.Assigned;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Draining;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.pools.model.SlotState.Stopped;
import org.carrel.feature.pools.model.SlotState.Terminating;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.api.ResourceConsumption;

/// Computes the usage periods of cloud instances.
///
/// The pool engine reports when an instance started and stopped (a `Run`), which determines the cost. Pool managers
/// observe what the instance was used for, but their observations may be late or overlap. Both kinds of record are
/// therefore stored unchanged, and `reconcile` combines them at query time.
public final class MachinePeriods {
    /// An instance type and its price.
    /// @param type the engine's name for the type, such as `t3.large`
    /// @param hourCost the price per hour, in millionths of the currency unit
    public record Model(String type, long hourCost) {}

    /// A finished run, together with the instance type and price.
    public record FinishedRun(Run run, Model model) {}

    private MachinePeriods() {}

    /// Returns the current period of a slot's instance, updated from the slot's state.
    /// @param before the instance's latest period known to this pool manager
    /// @return empty if the slot has no running instance
    public static Optional<UsagePeriod> observe(
            Optional<UsagePeriod> before, Slot slot, Model model, Function<Owner, Set<String>> groups, Instant time) {
        Instant now = time.truncatedTo(ChronoUnit.MILLIS);
        return switch (slot.state()) {
            case Empty empty -> Optional.empty();
            case Stopped stopped -> Optional.empty();
            case Launching launching -> Optional.empty();
            case Booting(var token, var bound, var since, var _) ->
                Optional.of(continueOrStart(before, token, UsageCategory.BOOTING, bound, since, model, groups, now));
            case Ready(var token, var since) ->
                Optional.of(continueOrStart(
                        before, token, UsageCategory.WARM, Optional.empty(), since, model, groups, now));
            case Offered(var token, var to, var since) ->
                Optional.of(continueOrStart(
                        before, token, UsageCategory.WARM, Optional.empty(), since, model, groups, now));
            case Assigned(var token, var user, var since, var verdict) -> {
                // The first observation never counts as idle, because other pool managers may have seen the instance in
                // use.
                boolean isFirst = before.filter(
                                usagePeriod -> usagePeriod.owner().equals(user))
                        .isEmpty();
                UsageCategory use =
                        isFirst || verdict instanceof IdleVerdict.Keep ? UsageCategory.USED : UsageCategory.IDLE;
                yield Optional.of(continueOrStart(before, token, use, Optional.of(user), since, model, groups, now));
            }
            // An instance that is shutting down keeps its previous usage category.
            case Draining draining -> before.map(usagePeriod -> extend(usagePeriod, model, now));
            case Terminating terminating -> before.map(usagePeriod -> extend(usagePeriod, model, now));
        };
    }

    private static UsagePeriod continueOrStart(
            Optional<UsagePeriod> before,
            SlotToken token,
            UsageCategory use,
            Optional<UserId> user,
            Instant since,
            Model model,
            Function<Owner, Set<String>> groups,
            Instant now) {
        Owner owner = user.isPresent() ? user.get() : Role.ITSELF.of(token.pool());
        Optional<UsagePeriod> same =
                before.filter(usagePeriod -> usagePeriod.subject().name().equals(token.text())
                        && usagePeriod.use() == use
                        && usagePeriod.owner().equals(owner));
        if (same.isPresent()) return extend(same.get(), model, now);
        // The instance reports only when this user first used it. Later periods start when they are observed.
        boolean isFirst =
                before.filter(usagePeriod -> usagePeriod.owner().equals(owner)).isEmpty();
        Instant from = isFirst && since.isBefore(now) ? since.truncatedTo(ChronoUnit.MILLIS) : now;
        UsagePeriod fresh = new UsagePeriod(
                new UsagePeriod.Subject(token.text(), true),
                from,
                from,
                use,
                owner,
                groups.apply(owner),
                new AppId(token.pool()),
                model.type(),
                "",
                ResourceConsumption.NOTHING);
        return extend(fresh, model, now);
    }

    private static UsagePeriod extend(UsagePeriod usagePeriod, Model model, Instant until) {
        Instant end = until.isAfter(usagePeriod.until()) ? until : usagePeriod.until();
        return usagePeriod.extend(end, cost(model, usagePeriod.from(), end));
    }

    private static ResourceConsumption cost(Model model, Instant from, Instant until) {
        double hours = Duration.between(from, until).toMillis() / 3.6e6;
        return new ResourceConsumption(0, 0, Math.round(hours * model.hourCost()));
    }

    /// Returns the billable, non-overlapping periods of one instance. The periods of a finished run cover exactly
    /// the time that the engine reported. Where observations overlap, the later one wins. Unobserved time is added
    /// to the preceding period, or counts as boot time at the start of a run.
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
        UsagePeriod present = new UsagePeriod(
                new UsagePeriod.Subject(token.text(), true),
                from,
                from,
                UsageCategory.BOOTING,
                nobody,
                Set.of(),
                new AppId(token.pool()),
                finishedRun.model().type(),
                "",
                ResourceConsumption.NOTHING);
        List<UsagePeriod> usagePeriods = new ArrayList<>();
        for (UsagePeriod next : byTime) {
            if (!next.from().isBefore(until)) break;
            if (!next.until().isAfter(from)) continue;
            Instant boundary = next.from().isAfter(from) ? next.from() : from;
            if (boundary.isAfter(present.from())) usagePeriods.add(endingAt(present, boundary, finishedRun.model()));
            present = startingAt(next, boundary);
        }
        usagePeriods.add(endingAt(present, until, finishedRun.model()));
        return usagePeriods;
    }

    /// Returns the periods observed so far for an instance that is still running.
    private static List<UsagePeriod> periodsOfCurrentRun(List<UsagePeriod> byTime, Instant after) {
        List<UsagePeriod> usagePeriods = new ArrayList<>();
        for (int i = 0; i < byTime.size(); i++) {
            UsagePeriod usagePeriod = byTime.get(i);
            if (usagePeriod.from().isBefore(after)) continue;
            boolean overlaps = i + 1 < byTime.size() && byTime.get(i + 1).from().isBefore(usagePeriod.until());
            Instant until = overlaps ? byTime.get(i + 1).from() : usagePeriod.until();
            long whole = usagePeriod.length().toMillis();
            long part = Duration.between(usagePeriod.from(), until).toMillis();
            if (part > 0)
                usagePeriods.add(cut(
                        usagePeriod,
                        usagePeriod.from(),
                        until,
                        usagePeriod.drawn().part(0, part, whole)));
        }
        return usagePeriods;
    }

    private static UsagePeriod startingAt(UsagePeriod usagePeriod, Instant from) {
        return cut(usagePeriod, from, from, ResourceConsumption.NOTHING);
    }

    private static UsagePeriod endingAt(UsagePeriod usagePeriod, Instant until, Model model) {
        return cut(usagePeriod, usagePeriod.from(), until, cost(model, usagePeriod.from(), until));
    }

    private static UsagePeriod cut(UsagePeriod usagePeriod, Instant from, Instant until, ResourceConsumption drawn) {
        return new UsagePeriod(
                usagePeriod.subject(),
                from,
                until,
                usagePeriod.use(),
                usagePeriod.owner(),
                usagePeriod.groups(),
                usagePeriod.app(),
                usagePeriod.place(),
                usagePeriod.launcher(),
                drawn);
    }
}
