package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.feature.pools.model.PoolEffect.Run;

/// What the machines of this month have cost, from the runs that have ended and those in the engine's last list.
/// @param ended bounded by what a pool can launch in a month
record Spending(Map<Spending.Key, Run> ended) {
    record Key(SlotToken token, Instant from) {}

    Spending {
        ended = Map.copyOf(ended);
    }

    static Spending of(Collection<Run> runs) {
        Map<Key, Run> ended = new HashMap<>();
        for (Run run : runs) ended.put(new Key(run.token(), run.from()), run);
        return new Spending(ended);
    }

    boolean knows(Run run) {
        return ended.containsKey(new Key(run.token(), run.from()));
    }

    /// Without what ended before this month.
    Spending with(Collection<Run> more, Instant now) {
        Map<Key, Run> all = new HashMap<>(ended);
        for (Run run : more) all.put(new Key(run.token(), run.from()), run);
        all.values().removeIf(run -> run.until().isBefore(monthOf(now)));
        return new Spending(all);
    }

    /// Machines that ended before this time, and that the engine has forgotten. One that rests has runs that have ended
    /// too, but it is in each list.
    List<SlotToken> forgotten(List<RentedMachine> listed, Instant time) {
        Set<SlotToken> there = listed.stream().map(RentedMachine::token).collect(Collectors.toSet());
        return ended.values().stream()
                .filter(run -> run.until().isBefore(time))
                .map(Run::token)
                .filter(token -> !there.contains(token))
                .toList();
    }

    /// In this month until now, in millionths.
    long soFar(List<RentedMachine> listed, long hour, Instant now) {
        long millis = 0;
        for (Run run : ended.values()) millis += inMonth(run.from(), run.until(), now);
        for (RentedMachine rentedMachine : listed)
            if (rentedMachine.until().isEmpty()
                    && !ended.containsKey(new Key(rentedMachine.token(), rentedMachine.began())))
                millis += inMonth(rentedMachine.began(), now, now);
        return Math.round(millis / 3.6e6 * hour);
    }

    private static long inMonth(Instant from, Instant until, Instant now) {
        Instant month = monthOf(now);
        Instant begin = from.isBefore(month) ? month : from;
        return Math.max(0, Duration.between(begin, until).toMillis());
    }

    private static Instant monthOf(Instant now) {
        return now.atOffset(ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.DAYS)
                .withDayOfMonth(1)
                .toInstant();
    }

    static String money(long millionths) {
        return String.format(Locale.ROOT, "%.2f", millionths / 1e6);
    }
}
