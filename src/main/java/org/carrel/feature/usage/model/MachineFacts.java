package org.carrel.feature.usage.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.model.MachinePeriods.Ran;

/// What is known of rented machines: the same of one machine may be known in several places, and to some more than
/// to others.
/// @param seen what managers saw them at
/// @param runs that have ended, by their engines' word
/// @param arrivals of those who wanted one
public record MachineFacts(List<UsagePeriod> seen, List<Ran> runs, List<PoolArrival> arrivals) {
    public static final MachineFacts NOTHING = new MachineFacts(List.of(), List.of(), List.of());

    public MachineFacts {
        seen = List.copyOf(seen);
        runs = List.copyOf(runs);
        arrivals = List.copyOf(arrivals);
    }

    public MachineFacts and(MachineFacts others) {
        Set<UsagePeriod> usagePeriods = new HashSet<>(seen);
        usagePeriods.addAll(others.seen);
        Map<Object, Ran> byStart = new HashMap<>();
        for (List<Ran> some : List.of(runs, others.runs))
            for (Ran ran : some)
                byStart.putIfAbsent(List.of(ran.run().token(), ran.run().from()), ran);
        Set<PoolArrival> all = new HashSet<>(arrivals);
        all.addAll(others.arrivals);
        return new MachineFacts(List.copyOf(usagePeriods), List.copyOf(byStart.values()), List.copyOf(all));
    }

    /// As they count, each moment of a machine once.
    public List<UsagePeriod> settled() {
        Map<SlotToken, MachineFacts> byMachine = new HashMap<>();
        for (UsagePeriod usagePeriod : seen)
            SlotToken.parse(usagePeriod.subject().name())
                    .ifPresent(token -> byMachine.merge(
                            token, new MachineFacts(List.of(usagePeriod), List.of(), List.of()), MachineFacts::joined));
        for (Ran ran : runs)
            byMachine.merge(
                    ran.run().token(), new MachineFacts(List.of(), List.of(ran), List.of()), MachineFacts::joined);
        List<UsagePeriod> all = new ArrayList<>();
        byMachine.forEach((token, facts) -> all.addAll(MachinePeriods.settled(token, facts.seen, facts.runs)));
        return all;
    }

    /// Each who came once, though they asked two managers at the same time.
    public List<PoolArrival> came() {
        Map<Object, PoolArrival> last = new HashMap<>();
        Set<PoolArrival> all = new LinkedHashSet<>();
        for (PoolArrival next : arrivals.stream()
                .sorted(Comparator.comparing(PoolArrival::from))
                .toList()) {
            List<Object> who = List.of(next.pool(), next.user());
            Optional<PoolArrival> same =
                    Optional.ofNullable(last.get(who)).filter(it -> next.from().isBefore(it.until()));
            same.ifPresent(all::remove);
            PoolArrival one = same.map(it -> it.and(next)).orElse(next);
            last.put(who, one);
            all.add(one);
        }
        return List.copyOf(all);
    }

    private MachineFacts joined(MachineFacts more) {
        List<UsagePeriod> usagePeriods = new ArrayList<>(seen);
        usagePeriods.addAll(more.seen);
        List<Ran> ended = new ArrayList<>(runs);
        ended.addAll(more.runs);
        return new MachineFacts(usagePeriods, ended, List.of());
    }
}
