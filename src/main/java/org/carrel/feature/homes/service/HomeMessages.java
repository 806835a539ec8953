package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.jspecify.annotations.Nullable;

/// The JSON messages for locating and moving home directories.
@RequiredFields
public final class HomeMessages {
    private HomeMessages() {}

    /// @param known the digests of the caller's locations, or null for all locations. Carrel 0.17.0 neither
    ///     sends nor reads this field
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
    /// @param account absent if the sender runs an earlier Carrel version, or if the owner is not a person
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

    public record OfUser(String user) {}

    public record Open(String user, String to) {}

    /// @param refused the reason for a refusal, or null
    public record Opened(@Nullable String parcel, @Nullable String refused) {
        public static Opened of(Answer<String> answer) {
            return switch (answer) {
                case Answer.Done<String>(var parcel) -> new Opened(parcel, null);
                case Answer.Refused<String>(var why) -> new Opened(null, why.text());
            };
        }
    }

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

    record Move(String user, @Nullable String from, String to, String state, long bytes, String why, Instant since) {
        static Move of(HomeService.Move move) {
            return new Move(
                    move.user().value(),
                    move.from().map(NodeName::value).orElse(null),
                    move.to().value(),
                    move.state().name().toLowerCase(Locale.ROOT),
                    move.bytes(),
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
                    why,
                    since);
        }
    }
}
