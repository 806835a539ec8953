package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.jspecify.annotations.Nullable;

/// The JSON messages for locating and moving home directories.
@RequiredFields
public final class HomeMessages {
    private HomeMessages() {}

    /// @param known the digests of the caller's locations, or null for all locations. COMPAT(0.17.0): Carrel 0.17.0
    ///     neither sends nor reads this field
    public record LocationsRequest(@Nullable BucketDigests known) {}

    public record Locations(List<Line> homes) {
        public static Locations of(HomeLocations locations) {
            return new Locations(locations.entries().entrySet().stream()
                    .map(one -> Line.of(one.getKey(), one.getValue()))
                    .toList());
        }

        HomeLocations locations() {
            if (homes.size() > HomeLocations.MAX_ENTRIES)
                throw new IllegalArgumentException("too many home directories in one message");
            Map<Owner, HomeLocations.Entry> entries = new HashMap<>();
            for (Line line : homes) entries.put(Owner.parse(line.user()), line.entry());
            return new HomeLocations(entries);
        }
    }

    /// The location of one home directory.
    /// @param account absent if the sender runs an earlier Carrel version, or if the owner is not a person.
    ///     COMPAT(c597d6f5)
    public record Line(
            String user,
            String node,
            long version,
            @Nullable String account) {
        static Line of(Owner user, HomeLocations.Entry entry) {
            HomeRecord home = HomeRecord.of(entry);
            return new Line(user.value(), home.node(), home.version(), home.account());
        }

        public HomeLocations.Entry entry() {
            return new HomeRecord(node, version, account).entry();
        }
    }

    public record Fetch(String user, boolean files) {}

    record Overview(List<Move> moves, @Nullable Integer replicas) {
        static Overview of(HomeService.Overview overview) {
            return new Overview(
                    overview.moves().stream().map(Move::of).toList(),
                    overview.replicas().orElse(null));
        }

        HomeService.Overview overview() {
            return new HomeService.Overview(
                    moves.stream()
                            .limit(HomeService.Overview.MAX_MOVES)
                            .map(Move::move)
                            .toList(),
                    Optional.ofNullable(replicas));
        }
    }

    public record OfUser(String user) {}

    /// @param homes the lineage of each home, by the owner's name
    public record OnDisk(Map<String, String> homes) {
        static OnDisk of(Map<Owner, Lineage> lineages) {
            Map<String, String> homes = new HashMap<>();
            lineages.forEach((user, lineage) -> homes.put(user.value(), lineage.text()));
            return new OnDisk(homes);
        }

        Map<Owner, Lineage> lineages() {
            Map<Owner, Lineage> lineages = new HashMap<>();
            homes.forEach((user, text) -> lineages.put(Owner.parse(user), Lineage.parse(text)));
            return lineages;
        }
    }

    /// Requests a move that is not manual.
    public record Bring(
            String user, String reason, @Nullable Long maxMillis) {
        static Bring of(Owner user, MoveReason reason, Optional<Duration> timeLimit) {
            return new Bring(
                    user.value(),
                    reason.word(),
                    timeLimit.map(Duration::toMillis).orElse(null));
        }

        Optional<Duration> timeLimit() {
            return Optional.ofNullable(maxMillis).map(Duration::ofMillis);
        }
    }

    /// @param terms Carrel 0.17.0 neither sends nor reads this field. COMPAT(0.17.0)
    public record Open(String user, String to, @Nullable Terms terms) {
        record Terms(
                String reason,
                boolean viaReplica,
                boolean hasReplica,
                long spareBytes,
                @Nullable Long maxMillis) {}

        static Open of(HomeService.Order order) {
            Long maxMillis = order.timeLimit().map(Duration::toMillis).orElse(null);
            return new Open(
                    order.user().value(),
                    order.to().value(),
                    new Terms(
                            order.reason().word(),
                            order.viaReplica(),
                            order.hasReplica(),
                            order.spareBytes(),
                            maxMillis));
        }

        HomeService.Order order() {
            if (terms == null) return HomeService.Order.ofArchive(Owner.parse(user), new NodeName(to));
            return new HomeService.Order(
                    Owner.parse(user),
                    new NodeName(to),
                    MoveReason.of(terms.reason()),
                    terms.viaReplica(),
                    terms.hasReplica(),
                    terms.spareBytes(),
                    Optional.ofNullable(terms.maxMillis()).map(Duration::ofMillis));
        }
    }

    /// @param lineage present if the transfer is complete
    /// @param failure present if the transfer has failed
    public record Progress(
            long bytes,
            int percent,
            @Nullable String lineage,
            @Nullable String failure,
            boolean allowsArchive) {
        static Progress of(HomeService.Progress progress) {
            return switch (progress) {
                case HomeService.Progress.Running(var bytes, var percent) ->
                    new Progress(bytes, percent, null, null, false);
                case HomeService.Progress.Complete(var bytes, var lineage) ->
                    new Progress(bytes, 0, lineage.text(), null, false);
                case HomeService.Progress.Failed(var bytes, var reason, var allowsArchive) ->
                    new Progress(bytes, 0, null, reason, allowsArchive);
            };
        }

        HomeService.Progress progress() {
            if (failure != null) return new HomeService.Progress.Failed(bytes, failure, allowsArchive);
            if (lineage != null) return new HomeService.Progress.Complete(bytes, Lineage.parse(lineage));
            return new HomeService.Progress.Running(bytes, percent);
        }
    }

    /// @param refused the reason for a refusal, or null
    /// @param canCommit false or absent if Carrel 0.17.0 sent the message. COMPAT(0.17.0)
    public record Opened(@Nullable String parcel, @Nullable String refused, boolean viaReplica, boolean canCommit) {
        public static Opened of(Answer<HomeService.Opened> answer) {
            return switch (answer) {
                case Answer.Done<HomeService.Opened>(var it) ->
                    new Opened(it.id(), null, it.viaReplica(), it.canCommit());
                case Answer.Refused<HomeService.Opened>(var why) -> new Opened(null, why.text(), false, false);
            };
        }
    }

    /// Names a move on its source node.
    public record Cancel(String parcel) {}

    public record PieceRequest(String parcel, long number) {}

    /// @param bytes the data, which is base64-encoded in JSON
    public record Piece(byte[] bytes, @Nullable String sum) {
        public static Piece of(HomeService service, PieceRequest request) throws InterruptedException {
            try {
                HomeService.Piece piece = service.piece(request.parcel(), request.number());
                return new Piece(piece.bytes(), piece.sum().orElse(null));
            } catch (IOException failed) {
                // Return the failure as a refusal, so that the caller can show its message to the user.
                throw new IllegalArgumentException(failed.getMessage(), failed);
            }
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `refusedMessage`.
    /// @param refused the reason why no move was started, or null
    public record MaybeMove(
            @Nullable Move move,
            @Nullable String refused,
            @Nullable Message refusedMessage) {
        public static MaybeMove of(Optional<HomeService.Move> move) {
            return new MaybeMove(move.map(Move::of).orElse(null), null, null);
        }

        public static MaybeMove of(Answer<HomeService.Move> answer) {
            return switch (answer) {
                case Answer.Done<HomeService.Move>(var move) -> new MaybeMove(Move.of(move), null, null);
                case Answer.Refused<HomeService.Move>(var why) -> new MaybeMove(null, why.text(), why.toField());
            };
        }

        Optional<HomeService.Move> present() {
            return Optional.ofNullable(move).map(Move::move);
        }
    }

    record Move(
            String user,
            @Nullable String from,
            String to,
            String state,
            long bytes,
            int percent,
            String why,
            Instant since) {
        static Move of(HomeService.Move move) {
            return new Move(
                    move.user().value(),
                    move.from().map(NodeName::value).orElse(null),
                    move.to().value(),
                    move.state().name().toLowerCase(Locale.ROOT),
                    move.bytes(),
                    move.percent(),
                    move.reason(),
                    move.since());
        }

        HomeService.Move move() {
            return new HomeService.Move(
                    Owner.parse(user),
                    Optional.ofNullable(from).map(NodeName::new),
                    new NodeName(to),
                    HomeService.Move.State.valueOf(state.toUpperCase(Locale.ROOT)),
                    bytes,
                    percent,
                    why,
                    since);
        }
    }
}
