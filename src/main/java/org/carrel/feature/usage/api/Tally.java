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
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.model.Use;

/// Adds periods up as a question wants them. What lies across an edge is shared out by time; what of it lies
/// outside isn't counted. Tallies of several ledgers that hold different periods add up to that of all.
public final class Tally {
    /// lines beyond are added to the last one, under `OTHERS`
    static final int LINES_MOST = 50_000;

    /// What belongs to nobody who could sign in: warm sessions, services.
    public static final String NOBODY = "";

    public static final String OTHERS = "…";

    /// @param name  of a user, group, app or place; `NOBODY`; empty also when all is asked for together
    /// @param slot  which of the question's times, from 0
    public record Line(String name, int slot, Sums sums) {}

    private record Key(String name, int slot) {}

    private final UsageQuery usageQuery;
    private final Map<Key, Sums> lines = new HashMap<>();

    public Tally(UsageQuery usageQuery) {
        this.usageQuery = usageQuery;
    }

    public void add(UsagePeriod usagePeriod) {
        if (!isAsked(usagePeriod)) return;
        List<Instant> edges = usageQuery.edges();
        long from = usagePeriod.from().toEpochMilli();
        long whole = usagePeriod.until().toEpochMilli() - from;
        for (int slot = firstSlot(usagePeriod.from()); slot < edges.size() - 1; slot++) {
            long begin = Math.max(0, edges.get(slot).toEpochMilli() - from);
            long end = Math.min(whole, edges.get(slot + 1).toEpochMilli() - from);
            if (end < begin || end == begin && whole > 0) return;
            boolean begins = !usagePeriod.from().isBefore(edges.get(slot));
            // for machines, arrivals tell who waited
            boolean isWait = !usageQuery.machines()
                    && isPersons(usagePeriod)
                    && (usagePeriod.use() == Use.WAITING || usagePeriod.use() == Use.BOOTING);
            int starts = isWait && begins && usagePeriod.use() == Use.BOOTING ? 1 : 0;
            Drawn drawn = whole == 0 ? usagePeriod.drawn() : usagePeriod.drawn().part(begin, end, whole);
            // who shares it has the time, and it has what they draw
            long time = usagePeriod.owner().is(Role.SHARED) && usagePeriod.use().isSomebodys() ? 0 : end - begin;
            Sums sums = new Sums(Map.of(usagePeriod.use(), time), drawn, starts, isWait ? end - begin : 0);
            for (String name : names(usagePeriod.owner(), usagePeriod.groups(), usagePeriod.app(), usagePeriod.place()))
                add(new Line(name, slot, sums));
            if (whole == 0) return;
        }
    }

    /// Who got a machine is a start, and whoever waited has waited. All of it counts when they came.
    private void add(PoolArrival poolArrival) {
        if (poolArrival.from().isBefore(usageQuery.from())
                || !isAsked(poolArrival.from(), poolArrival.user(), poolArrival.pool())) return;
        Sums sums = new Sums(
                Map.of(),
                Drawn.NOTHING,
                poolArrival.given() ? 1 : 0,
                poolArrival.waited().toMillis());
        for (String name : names(poolArrival.user(), poolArrival.groups(), poolArrival.pool(), poolArrival.type()))
            add(new Line(name, firstSlot(poolArrival.from()), sums));
    }

    /// To a question about rented machines.
    public void add(MachineFacts machines) {
        machines.settled().forEach(this::add);
        machines.came().forEach(this::add);
    }

    public void add(Collection<Line> others) {
        for (Line line : others) add(line);
    }

    /// By time, then by name.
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
        if (!lines.containsKey(key) && lines.size() >= LINES_MOST) key = new Key(OTHERS, line.slot());
        lines.merge(key, line.sums(), Sums::plus);
    }

    private boolean isAsked(UsagePeriod usagePeriod) {
        return usagePeriod.subject().machine() == usageQuery.machines()
                && isAsked(usagePeriod.from(), usagePeriod.owner(), usagePeriod.app());
    }

    private boolean isAsked(Instant from, Owner owner, AppId app) {
        return from.isBefore(usageQuery.until())
                && usageQuery.owner().filter(wanted -> !wanted.equals(owner)).isEmpty()
                && usageQuery.app().filter(wanted -> !wanted.equals(app)).isEmpty();
    }

    /// Visitors can't sign in, and wait all the same.
    private static boolean isPersons(UsagePeriod usagePeriod) {
        return usagePeriod.owner() instanceof UserId || usagePeriod.owner().equals(Unnamed.VISITORS);
    }

    /// The one in which it begins, or the first.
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
