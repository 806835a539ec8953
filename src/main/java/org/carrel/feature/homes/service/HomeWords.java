package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.jspecify.annotations.Nullable;

/// The calls about users' homes, as JSON.
public final class HomeWords {
    private HomeWords() {}

    public record Book(List<Line> homes) {
        public Book {
            Wire.must(homes, "homes");
        }

        public static Book of(HomeLocations book) {
            return new Book(book.entries().entrySet().stream()
                    .map(one -> Line.of(one.getKey(), one.getValue()))
                    .toList());
        }

        HomeLocations book() {
            if (homes.size() > HomeLocations.MOST)
                throw new IllegalArgumentException("too many home directories in one message");
            Map<Owner, HomeLocations.Entry> entries = new HashMap<>();
            for (Line line : homes) entries.put(Owner.parse(line.user()), line.entry());
            return new HomeLocations(entries);
        }
    }

    /// @param account absent if the sender runs an earlier version, or if the owner is not a person
    public record Line(
            String user,
            String node,
            long version,
            @Nullable String account) {
        public Line {
            Wire.must(user, "user");
            Wire.must(node, "node");
        }

        static Line of(Owner user, HomeLocations.Entry entry) {
            return new Line(
                    user.value(),
                    entry.node().value(),
                    entry.version(),
                    entry.account().map(AccountId::value).orElse(null));
        }

        public HomeLocations.Entry entry() {
            return new HomeLocations.Entry(
                    new NodeName(node), version, Optional.ofNullable(account).map(AccountId::new));
        }
    }

    public record Fetch(String user, boolean files) {
        public Fetch {
            Wire.must(user, "user");
        }
    }

    public record OfUser(String user) {
        public OfUser {
            Wire.must(user, "user");
        }
    }

    public record Open(String user, String to) {
        public Open {
            Wire.must(user, "user");
            Wire.must(to, "to");
        }
    }

    /// @param refused why not
    public record Opened(@Nullable String parcel, @Nullable String refused) {
        public static Opened of(Answer<String> answer) {
            return switch (answer) {
                case Answer.Done<String>(var parcel) -> new Opened(parcel, null);
                case Answer.Refused<String>(var why) -> new Opened(null, why);
            };
        }
    }

    public record Cancel(String parcel) {
        public Cancel {
            Wire.must(parcel, "parcel");
        }
    }

    public record AskPiece(String parcel, long number) {
        public AskPiece {
            Wire.must(parcel, "parcel");
        }
    }

    /// @param bytes base64
    public record Piece(byte[] bytes, @Nullable String sum) {
        public Piece {
            Wire.must(bytes, "bytes");
        }

        public static Piece of(HomeDesk desk, AskPiece asked) throws InterruptedException {
            try {
                HomeDesk.Piece piece = desk.piece(asked.parcel(), asked.number());
                return new Piece(piece.bytes(), piece.sum().orElse(null));
            } catch (IOException failed) {
                // the other side is to say it to somebody
                throw new IllegalArgumentException(failed.getMessage(), failed);
            }
        }
    }

    /// @param refused why nothing was begun
    public record MaybeMove(@Nullable Move move, @Nullable String refused) {
        public static MaybeMove of(Optional<HomeDesk.Move> move) {
            return new MaybeMove(move.map(Move::of).orElse(null), null);
        }

        public static MaybeMove of(Answer<HomeDesk.Move> answer) {
            return switch (answer) {
                case Answer.Done<HomeDesk.Move>(var move) -> new MaybeMove(Move.of(move), null);
                case Answer.Refused<HomeDesk.Move>(var why) -> new MaybeMove(null, why);
            };
        }

        Optional<HomeDesk.Move> present() {
            return Optional.ofNullable(move).map(Move::move);
        }
    }

    record Move(String user, @Nullable String from, String to, String state, long bytes, String why, Instant since) {
        Move {
            Wire.must(user, "user");
            Wire.must(to, "to");
            Wire.must(state, "state");
            Wire.must(why, "why");
            Wire.must(since, "since");
        }

        static Move of(HomeDesk.Move move) {
            return new Move(
                    move.user().value(),
                    move.from().map(NodeName::value).orElse(null),
                    move.to().value(),
                    move.state().name().toLowerCase(Locale.ROOT),
                    move.bytes(),
                    move.why(),
                    move.since());
        }

        HomeDesk.Move move() {
            return new HomeDesk.Move(
                    Owner.parse(user),
                    Optional.ofNullable(from).map(NodeName::new),
                    new NodeName(to),
                    HomeDesk.Move.State.valueOf(state.toUpperCase(Locale.ROOT)),
                    bytes,
                    why,
                    since);
        }
    }
}
