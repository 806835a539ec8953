package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveReason;
import org.jspecify.annotations.Nullable;

/// Records the latest move of each home in the replicated store, so that no node undoes it too soon. A record
/// does not expire, because it also shows that the home's new location has lost no files.
public final class MoveHistory {
    /// @param from absent if the user had no home
    /// @param reason see `MoveReason.word`
    /// @param version the version of the home's new location
    /// @param bytes the data that was sent
    /// @param origin see `HomeLocator.origin`. It is absent unless the move is known to have carried all files
    public record Completed(
            @Nullable String from,
            String to,
            String reason,
            long version,
            long bytes,
            Instant at,
            @Nullable HomeRecord origin) {
        private static final Comparator<Completed> WINNER_LAST = Comparator.comparingLong(Completed::version)
                .thenComparing(Completed::to, Comparator.reverseOrder())
                .thenComparing(Completed::toString);

        private Completed merge(Completed other) {
            return WINNER_LAST.compare(this, other) >= 0 ? this : other;
        }
    }

    public static final RecordType<Completed> TYPE = RecordType.of(
                    "home-moves", Completed.class, Completed::merge, HomeLocations.MAX_ENTRIES)
            .writtenBy(NodeGroup.ALL_NODES)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((user, move) -> move.to != null
                    && move.reason != null
                    && move.at != null
                    && (move.origin == null || HomeRecord.isValid(user, move.origin)));

    private static final Duration LISTED_TIME = MoveDecision.MANUAL_STAY.plusDays(1);

    private final ReplicatedMap<Completed> records;

    MoveHistory(ReplicatedStore store) throws IOException {
        this.records = store.map(TYPE);
    }

    /// @param source the location whose files have all arrived
    void record(HomeService.Move move, MoveReason reason, long version, long bytes, Optional<Entry> source)
            throws IOException {
        HomeRecord origin =
                source.map(it -> HomeRecord.of(originOf(move.user(), it))).orElse(null);
        String from = move.from().map(NodeName::value).orElse(null);
        Completed completed =
                new Completed(from, move.to().value(), reason.word(), version, bytes, records.now(), origin);
        records.enforce(move.user().value(), _ -> completed);
    }

    /// Returns the moves of about the last week, by the name of the home's owner.
    public Map<String, Completed> all() {
        Instant oldest = records.now().minus(LISTED_TIME);
        Map<String, Completed> recent = new HashMap<>(records.all());
        recent.values().removeIf(move -> move.at().isBefore(oldest));
        return recent;
    }

    /// See `HomeLocator.origin`.
    Entry originOf(Owner owner, Entry location) {
        return records.get(owner.value())
                .filter(move -> move.version() == location.version()
                        && move.to().equals(location.node().value()))
                .flatMap(move -> Optional.ofNullable(move.origin()))
                .map(HomeRecord::entry)
                .orElse(location);
    }

    /// Returns the move that brought the home to its node.
    Optional<MoveDecision.LastMove> lastMove(Owner owner, NodeName home) {
        return records.get(owner.value())
                .filter(move -> move.to().equals(home.value()))
                .map(move -> new MoveDecision.LastMove(
                        // A later version may have more reasons.
                        move.reason().equals(MoveReason.MANUAL.word()) ? MoveReason.MANUAL : MoveReason.BUSY,
                        move.at().isAfter(records.now()) ? Duration.ZERO : Duration.between(move.at(), records.now())));
    }
}
