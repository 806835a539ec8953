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
import org.carrel.feature.usage.api.Drawn;

/// The time of rented machines. When one began and ended is its engine's word, a `Run`, and what it costs; what it
/// was for meanwhile is what managers saw, late at times, and two of them at once. So both are kept as they came,
/// and put together when somebody asks (`settled`).
public final class MachinePeriods {
    /// What a machine is, to those who pay for it.
    /// @param type     as its engine calls it, such as `t3.large`
    /// @param hourCost in millionths
    public record Model(String type, long hourCost) {}

    /// A run, and what ran.
    public record Ran(Run run, Model model) {}

    private MachinePeriods() {}

    /// What is known after a look at a slot.
    /// @param before the present period of its machine, as this manager knows it
    /// @return empty for a slot without a machine that runs
    public static Optional<UsagePeriod> look(
            Optional<UsagePeriod> before, Slot slot, Model model, Function<Owner, Set<String>> groups, Instant time) {
        Instant now = time.truncatedTo(ChronoUnit.MILLIS);
        return switch (slot.state()) {
            case Empty empty -> Optional.empty();
            case Stopped stopped -> Optional.empty();
            case Launching launching -> Optional.empty();
            case Booting(var token, var bound, var since, var _) ->
                Optional.of(seen(before, token, Use.BOOTING, bound, since, model, groups, now));
            case Ready(var token, var since) ->
                Optional.of(seen(before, token, Use.WARM, Optional.empty(), since, model, groups, now));
            case Offered(var token, var to, var since) ->
                Optional.of(seen(before, token, Use.WARM, Optional.empty(), since, model, groups, now));
            case Assigned(var token, var user, var since, var verdict) -> {
                // whoever sees it idle at first can't say since when: others may have seen it in use
                boolean isFirst = before.filter(
                                usagePeriod -> usagePeriod.owner().equals(user))
                        .isEmpty();
                Use use = isFirst || verdict instanceof IdleVerdict.Keep ? Use.USED : Use.IDLE;
                yield Optional.of(seen(before, token, use, Optional.of(user), since, model, groups, now));
            }
            // on its way out it stays what it was
            case Draining draining -> before.map(usagePeriod -> grown(usagePeriod, model, now));
            case Terminating terminating -> before.map(usagePeriod -> grown(usagePeriod, model, now));
        };
    }

    private static UsagePeriod seen(
            Optional<UsagePeriod> before,
            SlotToken token,
            Use use,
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
        if (same.isPresent()) return grown(same.get(), model, now);
        // the time it tells of itself is that of its first use by this user; later ones begin when they are seen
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
                Drawn.NOTHING);
        return grown(fresh, model, now);
    }

    private static UsagePeriod grown(UsagePeriod usagePeriod, Model model, Instant until) {
        Instant end = until.isAfter(usagePeriod.until()) ? until : usagePeriod.until();
        return usagePeriod.grown(end, cost(model, usagePeriod.from(), end));
    }

    private static Drawn cost(Model model, Instant from, Instant until) {
        double hours = Duration.between(from, until).toMillis() / 3.6e6;
        return new Drawn(0, 0, Math.round(hours * model.hourCost()));
    }

    /// The periods of one machine as they count: side by side, and of one that has ended exactly as long as its
    /// engine says. What was seen last of a moment holds. A time that nobody saw belongs to what came before it,
    /// and at first to the boot.
    /// @param seen of this machine, by any number of managers
    /// @param runs that have ended
    public static List<UsagePeriod> settled(SlotToken token, List<UsagePeriod> seen, List<Ran> runs) {
        List<UsagePeriod> byTime =
                seen.stream().sorted(Comparator.comparing(UsagePeriod::from)).toList();
        List<UsagePeriod> settled = new ArrayList<>();
        Instant told = Instant.MIN;
        for (Ran ran : runs.stream()
                .sorted(Comparator.comparing(it -> it.run().from()))
                .toList()) {
            settled.addAll(within(token, byTime, ran));
            told = ran.run().until();
        }
        settled.addAll(running(byTime, told));
        return settled;
    }

    private static List<UsagePeriod> within(SlotToken token, List<UsagePeriod> byTime, Ran ran) {
        Instant from = ran.run().from().truncatedTo(ChronoUnit.MILLIS);
        Instant until = ran.run().until().truncatedTo(ChronoUnit.MILLIS);
        Owner nobody = Role.ITSELF.of(token.pool());
        UsagePeriod present = new UsagePeriod(
                new UsagePeriod.Subject(token.text(), true),
                from,
                from,
                Use.BOOTING,
                nobody,
                Set.of(),
                new AppId(token.pool()),
                ran.model().type(),
                "",
                Drawn.NOTHING);
        List<UsagePeriod> usagePeriods = new ArrayList<>();
        for (UsagePeriod next : byTime) {
            if (!next.from().isBefore(until)) break;
            if (!next.until().isAfter(from)) continue;
            Instant border = next.from().isAfter(from) ? next.from() : from;
            if (border.isAfter(present.from())) usagePeriods.add(to(present, border, ran.model()));
            present = from(next, border);
        }
        usagePeriods.add(to(present, until, ran.model()));
        return usagePeriods;
    }

    /// Of a machine that still runs, as far as it was seen.
    private static List<UsagePeriod> running(List<UsagePeriod> byTime, Instant after) {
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

    private static UsagePeriod from(UsagePeriod usagePeriod, Instant from) {
        return cut(usagePeriod, from, from, Drawn.NOTHING);
    }

    private static UsagePeriod to(UsagePeriod usagePeriod, Instant until, Model model) {
        return cut(usagePeriod, usagePeriod.from(), until, cost(model, usagePeriod.from(), until));
    }

    private static UsagePeriod cut(UsagePeriod usagePeriod, Instant from, Instant until, Drawn drawn) {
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
