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
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.usage.api.MachineRun;

/// Computes a pool's cost for the current month. A run is a period during which one machine was on. The cost covers the
/// completed runs and the machines that are still running.
/// @param ended the completed runs. The map cannot grow beyond one month of launches
record Spending(Map<Spending.Key, MachineRun> ended) {
    record Key(SlotToken token, Instant from) {}

    Spending {
        ended = Map.copyOf(ended);
    }

    static Spending of(Collection<MachineRun> runs) {
        Map<Key, MachineRun> ended = new HashMap<>();
        for (MachineRun run : runs) ended.put(new Key(run.token(), run.from()), run);
        return new Spending(ended);
    }

    boolean contains(MachineRun run) {
        return ended.containsKey(new Key(run.token(), run.from()));
    }

    /// Adds the given runs and drops the runs that ended before this month.
    Spending with(Collection<MachineRun> more, Instant now) {
        Map<Key, MachineRun> all = new HashMap<>(ended);
        for (MachineRun run : more) all.put(new Key(run.token(), run.from()), run);
        all.values().removeIf(run -> run.until().isBefore(monthOf(now)));
        return new Spending(all);
    }

    /// Returns the tokens of machines that ended before `time` and are missing from the cloud provider's list.
    /// These machines must have terminated, because the provider always lists a stopped machine.
    List<SlotToken> unlistedTokens(List<RentedMachine> listed, Instant time) {
        Set<SlotToken> listedTokens = listed.stream().map(RentedMachine::token).collect(Collectors.toSet());
        return ended.values().stream()
                .filter(run -> run.until().isBefore(time))
                .map(MachineRun::token)
                .filter(token -> !listedTokens.contains(token))
                .toList();
    }

    /// Returns this month's cost so far, in millionths of the currency unit.
    long soFar(List<RentedMachine> listed, long costPerHour, Instant now) {
        long millis = 0;
        for (MachineRun run : ended.values()) millis += millisInMonth(run.from(), run.until(), now);
        for (RentedMachine rentedMachine : listed)
            if (rentedMachine.until().isEmpty()
                    && !ended.containsKey(new Key(rentedMachine.token(), rentedMachine.began())))
                millis += millisInMonth(rentedMachine.began(), now, now);
        return Math.round(millis / 3.6e6 * costPerHour);
    }

    private static long millisInMonth(Instant from, Instant until, Instant now) {
        Instant month = monthOf(now);
        Instant start = from.isBefore(month) ? month : from;
        return Math.max(0, Duration.between(start, until).toMillis());
    }

    private static Instant monthOf(Instant now) {
        return now.atOffset(ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.DAYS)
                .withDayOfMonth(1)
                .toInstant();
    }

    static String formatMoney(long millionths) {
        return String.format(Locale.ROOT, "%.2f", millionths / 1e6);
    }
}
