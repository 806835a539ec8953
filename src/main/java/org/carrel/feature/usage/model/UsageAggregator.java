package org.carrel.feature.usage.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageSums;

/// Sums usage periods for each interval of a report, such as each day. If a period spans several intervals, its usage
/// is split in proportion to time. Time outside the queried range is ignored.
///
/// If no period appears in more than one ledger, the results from several ledgers can be added up.
public final class UsageAggregator {
    /// The maximum number of result lines. Further lines are combined under the name `OTHERS`.
    static final int MAX_LINES = 50_000;

    /// The name for usage that belongs to no user account, such as warm sessions and services.
    public static final String NOBODY = "";

    public static final String OTHERS = "…";

    private record Key(String name, int slot) {}

    private final UsageQuery query;
    private final Map<Key, UsageSums> lines = new HashMap<>();

    public UsageAggregator(UsageQuery query) {
        this.query = query;
    }

    public void add(UsagePeriod period) {
        if (!matchesQuery(period)) return;
        List<Instant> edges = query.edges();
        long from = period.from().toEpochMilli();
        long whole = period.until().toEpochMilli() - from;
        for (int slot = firstSlot(period.from()); slot < edges.size() - 1; slot++) {
            long start = Math.max(0, edges.get(slot).toEpochMilli() - from);
            long end = Math.min(whole, edges.get(slot + 1).toEpochMilli() - from);
            if (end < start || end == start && whole > 0) return;
            boolean startsInInterval = !period.from().isBefore(edges.get(slot));
            // For cloud instances, the waiting time comes from the arrivals instead.
            boolean isWait = !query.machines()
                    && isOwnedByPerson(period)
                    && (period.use() == UsageCategory.WAITING || period.use() == UsageCategory.BOOTING);
            int starts = isWait && startsInInterval && period.use() == UsageCategory.BOOTING ? 1 : 0;
            ResourceConsumption drawn =
                    whole == 0 ? period.drawn() : period.drawn().part(start, end, whole);
            // The time of a shared process is counted for its users, and the resources are counted for the process.
            long time = period.owner().is(Role.SHARED) && period.use().isSomebodys() ? 0 : end - start;
            Map<UsageCategory, Long> millis =
                    period.use() == UsageCategory.ASLEEP ? Map.of() : Map.of(period.use(), time);
            UsageSums sums = new UsageSums(millis, drawn, starts, isWait ? end - start : 0);
            for (String name : names(period.owner(), period.groups(), period.app(), period.place()))
                add(new UsageLine(name, slot, sums));
            if (whole == 0) return;
        }
    }

    /// Adds the time that a user waited for a cloud instance. If the user received an instance, also counts one
    /// start. Both values go to the report interval in which the wait began.
    private void add(PoolArrival arrival) {
        if (arrival.from().isBefore(query.from()) || !matchesQuery(arrival.from(), arrival.user(), arrival.pool()))
            return;
        UsageSums sums = new UsageSums(
                Map.of(),
                ResourceConsumption.NOTHING,
                arrival.given() ? 1 : 0,
                arrival.waitTime().toMillis());
        for (String name : names(arrival.user(), arrival.groups(), arrival.pool(), arrival.type()))
            add(new UsageLine(name, firstSlot(arrival.from()), sums));
    }

    /// Adds the records for a query about cloud instances.
    public void add(MachineUsageRecords machines) {
        machines.reconciledPeriods().forEach(this::add);
        machines.distinctArrivals().forEach(this::add);
    }

    public void add(Collection<UsageLine> others) {
        for (UsageLine line : others) add(line);
    }

    /// Returns the lines sorted by interval, then by name.
    public List<UsageLine> lines() {
        List<UsageLine> all = new ArrayList<>();
        lines.forEach((key, sums) -> all.add(new UsageLine(key.name(), key.slot(), sums)));
        all.sort(Comparator.comparingInt(UsageLine::slot).thenComparing(UsageLine::name));
        return all;
    }

    private void add(UsageLine line) {
        Key key = new Key(line.name(), line.slot());
        if (!lines.containsKey(key) && lines.size() >= MAX_LINES) key = new Key(OTHERS, line.slot());
        lines.merge(key, line.sums(), UsageSums::plus);
    }

    private boolean matchesQuery(UsagePeriod period) {
        return period.subject().machine() == query.machines()
                && matchesQuery(period.from(), period.owner(), period.app());
    }

    private boolean matchesQuery(Instant from, Owner owner, AppId app) {
        return from.isBefore(query.until())
                && query.owner().filter(wanted -> !wanted.equals(owner)).isEmpty()
                && query.app().filter(wanted -> !wanted.equals(app)).isEmpty();
    }

    /// Returns whether a person owns the period. Anonymous visitors count, because they also wait for sessions.
    private static boolean isOwnedByPerson(UsagePeriod period) {
        return period.owner() instanceof UserId || period.owner().equals(Unnamed.VISITORS);
    }

    /// Returns the index of the interval that contains `from`, or 0 if `from` precedes all intervals.
    private int firstSlot(Instant from) {
        int found = Collections.binarySearch(query.edges(), from);
        return Math.max(0, found >= 0 ? found : -found - 2);
    }

    private Set<String> names(Owner owner, Set<String> groups, AppId app, String place) {
        return switch (query.by()) {
            case USER -> Set.of(owner instanceof UserId ? owner.value() : NOBODY);
            case GROUP -> groups.isEmpty() ? Set.of(NOBODY) : groups;
            case APP -> Set.of(app.value());
            case PLACE -> Set.of(place);
            case ALL -> Set.of(NOBODY);
        };
    }
}
