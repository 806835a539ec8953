package org.carrel.feature.fronts.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.placement.StableHash;
import org.carrel.domain.session.SessionId;

/// Which copy of a service each client of one front gets, and who waits in the queue for one.
///
/// While nobody waits, a client gets the copy with the fewest connections of this front. How many other fronts have
/// there, only the `ConnectionLimiter` of its node knows, which may refuse; then the next copy is tried, and after a
/// few the client waits in the queue. Meanwhile every copy that takes more is asked to notify this front of room; the
/// first in the queue gets it.
///
/// ```
/// Came -> Ask -> Seated .. Left                    (nobody waits)
///          \-> Refused -> Ask (another copy)
///                \-> queued -> Room -> Ask -> Seated
///                      ^------- Refused -/        back to its place
/// ```
/// Held: a client is in the queue or asked for at one copy, never both; who came earlier is led earlier; a copy has no
/// more connections of this front than one may have.
///
/// Changes in place, unlike other decisions: thousands of clients come in a second while thousands wait in the queue.
/// The same events at the same times have the same effects.
public final class BalancerState {
    /// Copies that a client is tried at before it waits in the queue: one that finds room at once costs least.
    static final int TRIES = 3;
    /// After so long it asks again to be notified, so that a lost notification costs no more than this.
    public static final Duration WORD_LIFE = Duration.ofSeconds(2);
    /// One that can't be reached is left alone for so long.
    static final Duration REST = Duration.ofSeconds(1);

    private static final class Copy {
        final SessionId id;
        boolean taking;
        /// of this front, those that are being opened too
        int connections;
        /// rises with each client that is led there; among equals the one that waits longest for one is next
        long turn;
        Instant rested = Instant.MIN;
        boolean hasWord;

        Copy(SessionId id, long turn) {
            this.id = id;
            this.turn = turn;
        }
    }

    /// A client that a copy is being asked for.
    /// @param tried  copies that refused it, and this one
    /// @param inLine it has a place there
    private record Asked(Instant since, Set<SessionId> tried, boolean inLine) {}

    private final FrontRules rules;
    private final long lot;
    private final Map<SessionId, Copy> copies = new LinkedHashMap<>();
    private final Map<Long, Asked> asked = new HashMap<>();
    /// since when they have waited
    private final NavigableMap<Long, Instant> line = new TreeMap<>();
    private long turns;
    private int words;

    /// @param lot another one for each front, so that not all begin with the same copy
    public BalancerState(FrontRules rules, long lot) {
        this.rules = rules;
        this.lot = lot;
    }

    public int waiting() {
        return line.size();
    }

    public List<BalancerEffect> on(BalancerEvent event, Instant now) {
        List<BalancerEffect> effects = new ArrayList<>(2);
        switch (event) {
            case BalancerEvent.Copies(var taking) -> know(taking);
            case BalancerEvent.Came(var client) -> seek(client, new Asked(now, Set.of(), false), now, effects);
            case BalancerEvent.Seated(var client) -> asked.remove(client);
            case BalancerEvent.Refused refused -> refused(refused, now, effects);
            case BalancerEvent.Left(var copy) -> {
                left(copy);
                next(copy, now, effects);
            }
            case BalancerEvent.Gone(var client) -> {
                asked.remove(client);
                line.remove(client);
            }
            case BalancerEvent.Room(var copy) -> {
                Copy at = copies.get(copy);
                if (at != null && at.hasWord) {
                    at.hasWord = false;
                    words--;
                }
                next(copy, now, effects);
            }
            case BalancerEvent.Tick() -> turnAway(now, effects);
        }
        if (!line.isEmpty() || words > 0) leaveWords(now, effects);
        return effects;
    }

    private void know(Set<SessionId> taking) {
        // in an order of their own: that of a set is another one in each run of the program
        taking.stream()
                .sorted(Comparator.comparing(SessionId::value))
                .forEach(id -> copies.computeIfAbsent(
                        id, it -> new Copy(it, Long.MIN_VALUE | StableHash.of(List.of(it.value())) ^ lot)));
        for (Copy copy : copies.values()) copy.taking = taking.contains(copy.id);
        copies.values().removeIf(copy -> !copy.taking && copy.connections == 0 && !copy.hasWord);
    }

    /// For one without a place in the queue.
    private void seek(long client, Asked before, Instant now, List<BalancerEffect> effects) {
        Optional<Copy> best = line.isEmpty() && before.tried().size() < TRIES
                ? copies.values().stream()
                        .filter(copy -> hasRoom(copy, now) && !before.tried().contains(copy.id))
                        .min(Comparator.comparingInt((Copy copy) -> copy.connections)
                                .thenComparingLong(copy -> copy.turn))
                : Optional.empty();
        if (best.isPresent()) ask(client, best.get(), before, effects);
        else if (line.size() < rules.waiting()) line.put(client, before.since());
        else effects.add(new BalancerEffect.TurnAway(client));
    }

    /// as far as this front knows
    private boolean hasRoom(Copy copy, Instant now) {
        return copy.taking && !now.isBefore(copy.rested) && copy.connections < rules.connections();
    }

    private void ask(long client, Copy copy, Asked before, List<BalancerEffect> effects) {
        Set<SessionId> tried = new HashSet<>(before.tried());
        tried.add(copy.id);
        asked.put(client, new Asked(before.since(), tried, before.inLine()));
        copy.connections++;
        copy.turn = turns++;
        effects.add(new BalancerEffect.Ask(client, copy.id));
    }

    private void refused(BalancerEvent.Refused refused, Instant now, List<BalancerEffect> effects) {
        left(refused.copy());
        Copy copy = copies.get(refused.copy());
        if (copy != null && !refused.full()) copy.rested = now.plus(REST);
        Asked before = asked.remove(refused.client());
        if (before == null) return;
        if (before.inLine()) line.put(refused.client(), before.since());
        else seek(refused.client(), before, now, effects);
    }

    private void left(SessionId id) {
        Copy copy = copies.get(id);
        if (copy != null && copy.connections > 0) copy.connections--;
    }

    /// Leads the first in the queue to a copy.
    private void next(SessionId id, Instant now, List<BalancerEffect> effects) {
        Copy copy = copies.get(id);
        if (copy == null || !hasRoom(copy, now) || line.isEmpty()) return;
        Map.Entry<Long, Instant> first = line.pollFirstEntry();
        ask(first.getKey(), copy, new Asked(first.getValue(), Set.of(), true), effects);
    }

    private void turnAway(Instant now, List<BalancerEffect> effects) {
        while (!line.isEmpty() && now.isAfter(line.firstEntry().getValue().plus(rules.patience())))
            effects.add(new BalancerEffect.TurnAway(line.pollFirstEntry().getKey()));
    }

    /// Asks to be notified while somebody waits, at every copy that may get room by the end of others' connections.
    private void leaveWords(Instant now, List<BalancerEffect> effects) {
        for (Copy copy : copies.values()) {
            boolean wanted = !line.isEmpty() && hasRoom(copy, now);
            if (wanted == copy.hasWord) continue;
            copy.hasWord = wanted;
            words += wanted ? 1 : -1;
            effects.add(
                    wanted
                            ? new BalancerEffect.LeaveWord(
                                    copy.id, Duration.between(line.firstEntry().getValue(), now))
                            : new BalancerEffect.TakeWordBack(copy.id));
        }
    }
}
