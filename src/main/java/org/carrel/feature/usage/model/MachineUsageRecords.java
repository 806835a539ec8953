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
import java.util.stream.Collectors;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;

/// The usage records of cloud instances. Several nodes may have overlapping or incomplete records of the same instance.
/// @param seen the periods that pool managers observed
/// @param runs the finished runs that the pool engines reported
/// @param arrivals the users' requests for an instance
public record MachineUsageRecords(List<UsagePeriod> seen, List<FinishedRun> runs, List<PoolArrival> arrivals) {
    public static final MachineUsageRecords NOTHING = new MachineUsageRecords(List.of(), List.of(), List.of());

    public MachineUsageRecords {
        seen = List.copyOf(seen);
        runs = List.copyOf(runs);
        arrivals = List.copyOf(arrivals);
    }

    public MachineUsageRecords merge(MachineUsageRecords others) {
        Set<UsagePeriod> usagePeriods = new HashSet<>(seen);
        usagePeriods.addAll(others.seen);
        Map<Object, FinishedRun> byStart = new HashMap<>();
        for (List<FinishedRun> some : List.of(runs, others.runs))
            for (FinishedRun ran : some)
                byStart.putIfAbsent(List.of(ran.run().token(), ran.run().from()), ran);
        Set<PoolArrival> all = new HashSet<>(arrivals);
        all.addAll(others.arrivals);
        return new MachineUsageRecords(List.copyOf(usagePeriods), List.copyOf(byStart.values()), List.copyOf(all));
    }

    /// Returns the billable periods, without overlaps between the periods of one instance.
    public List<UsagePeriod> reconciledPeriods() {
        Map<SlotToken, List<UsagePeriod>> seenByMachine = new HashMap<>();
        for (UsagePeriod period : seen)
            SlotToken.parse(period.subject().name())
                    .ifPresent(token -> seenByMachine
                            .computeIfAbsent(token, _ -> new ArrayList<>())
                            .add(period));
        Map<SlotToken, List<FinishedRun>> runsByMachine =
                runs.stream().collect(Collectors.groupingBy(it -> it.run().token()));
        for (SlotToken token : runsByMachine.keySet()) seenByMachine.putIfAbsent(token, List.of());
        List<UsagePeriod> all = new ArrayList<>();
        seenByMachine.forEach((token, periods) ->
                all.addAll(MachinePeriods.reconcile(token, periods, runsByMachine.getOrDefault(token, List.of()))));
        return all;
    }

    /// Returns the users' requests for an instance, without duplicates. If several pool managers recorded
    /// overlapping waits for the same user and pool, those records are merged into one.
    public List<PoolArrival> distinctArrivals() {
        Map<Object, PoolArrival> last = new HashMap<>();
        Set<PoolArrival> all = new LinkedHashSet<>();
        for (PoolArrival next : arrivals.stream()
                .sorted(Comparator.comparing(PoolArrival::from))
                .toList()) {
            List<Object> key = List.of(next.pool(), next.user());
            Optional<PoolArrival> same =
                    Optional.ofNullable(last.get(key)).filter(it -> next.from().isBefore(it.until()));
            same.ifPresent(all::remove);
            PoolArrival one = same.map(it -> it.merge(next)).orElse(next);
            last.put(key, one);
            all.add(one);
        }
        return List.copyOf(all);
    }
}
