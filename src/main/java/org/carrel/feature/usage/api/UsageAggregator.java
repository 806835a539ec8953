package org.carrel.feature.usage.api;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsageCategory;
import org.carrel.feature.usage.model.UsagePeriod;

/// Sums usage periods for a query. A period that crosses an interval boundary is split in proportion to time, and time
/// outside the queried range is ignored. The results from several ledgers can be added up if the ledgers contain
/// different periods.
public final class UsageAggregator {
    /// The maximum number of result lines. Further lines are combined under the name `OTHERS`.
    static final int MAX_LINES = 50_000;

    /// The name for usage that belongs to no user account, such as warm sessions and services.
    public static final String NOBODY = "";

    public static final String OTHERS = "…";

    /// One line of the result.
    /// @param name the user, group, app or place; `NOBODY` if there is none or the query is not grouped
    /// @param slot the zero-based index of the query's interval
    public record Line(String name, int slot, UsageSums sums) {}

    private record Key(String name, int slot) {}

    private final UsageQuery usageQuery;
    private final Map<Key, UsageSums> lines = new HashMap<>();

    public UsageAggregator(UsageQuery usageQuery) {
        this.usageQuery = usageQuery;
    }

    public void add(UsagePeriod usagePeriod) {
        if (!matchesQuery(usagePeriod)) return;
        List<Instant> edges = usageQuery.edges();
        long from = usagePeriod.from().toEpochMilli();
        long whole = usagePeriod.until().toEpochMilli() - from;
        for (int slot = firstSlot(usagePeriod.from()); slot < edges.size() - 1; slot++) {
            long start = Math.max(0, edges.get(slot).toEpochMilli() - from);
            long end = Math.min(whole, edges.get(slot + 1).toEpochMilli() - from);
            if (end < start || end == start && whole > 0) return;
            boolean startsInInterval = !usagePeriod.from().isBefore(edges.get(slot));
            // For cloud instances, the waiting time comes from the arrivals instead.
            boolean isWait = !usageQuery.machines()
                    && isOwnedByPerson(usagePeriod)
                    && (usagePeriod.use() == UsageCategory.WAITING || usagePeriod.use() == UsageCategory.BOOTING);
            int starts = isWait && startsInInterval && usagePeriod.use() == UsageCategory.BOOTING ? 1 : 0;
            ResourceConsumption drawn =
                    whole == 0 ? usagePeriod.drawn() : usagePeriod.drawn().part(start, end, whole);
            // The time of a shared process is counted for its users, and the resources are counted for the process.
            long time = usagePeriod.owner().is(Role.SHARED) && usagePeriod.use().isSomebodys() ? 0 : end - start;
            UsageSums sums = new UsageSums(Map.of(usagePeriod.use(), time), drawn, starts, isWait ? end - start : 0);
            for (String name : names(usagePeriod.owner(), usagePeriod.groups(), usagePeriod.app(), usagePeriod.place()))
                add(new Line(name, slot, sums));
            if (whole == 0) return;
        }
    }

    /// Counts the waiting time, and one start if the user received an instance. Both are counted in the interval in
    /// which the user arrived.
    private void add(PoolArrival poolArrival) {
        if (poolArrival.from().isBefore(usageQuery.from())
                || !matchesQuery(poolArrival.from(), poolArrival.user(), poolArrival.pool())) return;
        UsageSums sums = new UsageSums(
                Map.of(),
                ResourceConsumption.NOTHING,
                poolArrival.given() ? 1 : 0,
                poolArrival.waitTime().toMillis());
        for (String name : names(poolArrival.user(), poolArrival.groups(), poolArrival.pool(), poolArrival.type()))
            add(new Line(name, firstSlot(poolArrival.from()), sums));
    }

    /// Adds the records for a query about cloud instances.
    public void add(MachineUsageRecords machines) {
        machines.reconciledPeriods().forEach(this::add);
        machines.distinctArrivals().forEach(this::add);
    }

    public void add(Collection<Line> others) {
        for (Line line : others) add(line);
    }

    /// Returns the lines sorted by interval, then by name.
    public List<Line> lines() {
        List<Line> all = new ArrayList<>();
        lines.forEach((key, sums) -> all.add(new Line(key.name(), key.slot(), sums)));
        all.sort((a, b) -> a.slot() != b.slot()
                ? Integer.compare(a.slot(), b.slot())
                : a.name().compareTo(b.name()));
        return all;
    }

    private void add(Line line) {
        Key key = new Key(line.name(), line.slot());
        if (!lines.containsKey(key) && lines.size() >= MAX_LINES) key = new Key(OTHERS, line.slot());
        lines.merge(key, line.sums(), UsageSums::plus);
    }

    private boolean matchesQuery(UsagePeriod usagePeriod) {
        return usagePeriod.subject().machine() == usageQuery.machines()
                && matchesQuery(usagePeriod.from(), usagePeriod.owner(), usagePeriod.app());
    }

    private boolean matchesQuery(Instant from, Owner owner, AppId app) {
        return from.isBefore(usageQuery.until())
                && usageQuery.owner().filter(wanted -> !wanted.equals(owner)).isEmpty()
                && usageQuery.app().filter(wanted -> !wanted.equals(app)).isEmpty();
    }

    /// Returns whether a person owns the period. Anonymous visitors count, because they also wait for sessions.
    private static boolean isOwnedByPerson(UsagePeriod usagePeriod) {
        return usagePeriod.owner() instanceof UserId || usagePeriod.owner().equals(Unnamed.VISITORS);
    }

    /// Returns the index of the interval that contains `from`, or 0 if `from` precedes all intervals.
    private int firstSlot(Instant from) {
        int found = Collections.binarySearch(usageQuery.edges(), from);
        return Math.max(0, found >= 0 ? found : -found - 2);
    }

    private Set<String> names(Owner owner, Set<String> groups, AppId app, String place) {
        return switch (usageQuery.by()) {
            case USER -> Set.of(owner instanceof UserId ? owner.value() : NOBODY);
            case GROUP -> groups.isEmpty() ? Set.of(NOBODY) : groups;
            case APP -> Set.of(app.value());
            case PLACE -> Set.of(place);
            case ALL -> Set.of(NOBODY);
        };
    }
}
