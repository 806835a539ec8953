package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Troubles;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.jspecify.annotations.Nullable;

/// The calls about replicas of homes, as JSON.
public final class ReplicaWords {
    private ReplicaWords() {}

    /// @param label as `HomeLabel.text`; earlier versions send none
    record Replica(
            String user,
            String home,
            Instant at,
            String missing,
            @Nullable String label,
            boolean empty) {
        Replica {
            Wire.must(user, "user");
            Wire.must(home, "home");
            Wire.must(at, "at");
            Wire.must(missing, "missing");
        }

        static Replica of(ReplicaDesk.Replica replica) {
            return new Replica(
                    replica.user().value(),
                    replica.home().value(),
                    replica.at(),
                    replica.missing(),
                    replica.label().text(),
                    replica.isEmpty());
        }

        ReplicaDesk.Replica replica() {
            return new ReplicaDesk.Replica(Owner.parse(user), new NodeName(home), at, missing, labelOf(label), empty);
        }
    }

    record Returned(String user, String from, Instant at, String folder) {
        Returned {
            Wire.must(user, "user");
            Wire.must(from, "from");
            Wire.must(at, "at");
            Wire.must(folder, "folder");
        }

        static Returned of(ReplicaDesk.Returned one) {
            return new Returned(one.user().value(), one.from().value(), one.at(), one.folder());
        }

        ReplicaDesk.Returned returned() {
            return new ReplicaDesk.Returned(Owner.parse(user), new NodeName(from), at, folder);
        }
    }

    /// @param full why no new ones are taken
    public record Kept(
            List<Replica> replicas,
            List<Replica> restored,
            List<Returned> returned,
            @Nullable String full,
            @Nullable List<Problem> problems) {
        public Kept {
            Wire.must(replicas, "replicas");
            Wire.must(restored, "restored");
            Wire.must(returned, "returned");
        }

        public static Kept of(ReplicaDesk.Kept kept) {
            return new Kept(
                    kept.replicas().stream().map(Replica::of).toList(),
                    kept.restored().stream().map(Replica::of).toList(),
                    kept.returned().stream().map(Returned::of).toList(),
                    kept.full().orElse(null),
                    kept.problems().stream()
                            .map(one -> new Problem(one.what(), one.next()))
                            .toList());
        }

        ReplicaDesk.Kept kept() {
            if (Math.max(replicas.size(), Math.max(restored.size(), returned.size())) > HomeLocations.MOST)
                throw new IllegalArgumentException("the message lists too many replicas");
            return new ReplicaDesk.Kept(
                    replicas.stream().map(Replica::replica).toList(),
                    restored.stream().map(Replica::replica).toList(),
                    returned.stream().map(Returned::returned).toList(),
                    Optional.ofNullable(full),
                    problems == null
                            ? List.of()
                            : problems.stream()
                                    .limit(Troubles.MOST)
                                    .map(one -> new Troubles.Trouble("files", one.what(), one.next()))
                                    .toList());
        }
    }

    record Problem(String what, String next) {
        Problem {
            Wire.must(what, "what");
            Wire.must(next, "next");
        }
    }

    private static HomeLabel labelOf(@Nullable String text) {
        return text == null ? HomeLabel.NONE : HomeLabel.parse(text);
    }

    /// @param rest  as `Offer.isReturn`
    /// @param label as `HomeLabel.text`; earlier versions send none
    public record Receive(String user, boolean rest, @Nullable String label) {
        public Receive {
            Wire.must(user, "user");
        }

        static Receive of(ReplicaDesk.Offer offer) {
            return new Receive(
                    offer.user().value(), offer.isReturn(), offer.label().text());
        }

        public ReplicaDesk.Offer offer() {
            return new ReplicaDesk.Offer(Owner.parse(user), labelOf(label), rest);
        }
    }

    /// @param refused why not
    public record Receiving(@Nullable String transfer, @Nullable String refused) {
        public static Receiving of(Answer<String> answer) {
            return switch (answer) {
                case Answer.Done<String>(var transfer) -> new Receiving(transfer, null);
                case Answer.Refused<String>(var why) -> new Receiving(null, why);
            };
        }
    }

    /// @param bytes base64
    public record Write(String transfer, byte[] bytes) {
        public Write {
            Wire.must(transfer, "transfer");
            Wire.must(bytes, "bytes");
        }
    }

    public record Read(String transfer) {
        public Read {
            Wire.must(transfer, "transfer");
        }
    }

    /// @param bytes  base64
    /// @param failed why the transfer has ended
    public record Piece(byte[] bytes, boolean last, @Nullable String failed) {
        public Piece {
            Wire.must(bytes, "bytes");
        }

        public static Piece of(ReplicaDesk desk, Read asked) throws InterruptedException {
            try {
                ReplicaDesk.Piece piece = desk.read(asked.transfer());
                return new Piece(piece.bytes(), piece.last(), null);
            } catch (IOException broken) {
                return new Piece(new byte[0], true, String.valueOf(broken.getMessage()));
            }
        }

        ReplicaDesk.Piece piece() throws IOException {
            if (failed != null) throw new IOException(failed);
            return new ReplicaDesk.Piece(bytes, last);
        }
    }

    /// @param refused why not
    public record Restored(@Nullable Replica replica, @Nullable String refused) {
        public static Restored of(Answer<ReplicaDesk.Replica> answer) {
            return switch (answer) {
                case Answer.Done<ReplicaDesk.Replica>(var replica) -> new Restored(Replica.of(replica), null);
                case Answer.Refused<ReplicaDesk.Replica>(var why) -> new Restored(null, why);
            };
        }

        Answer<ReplicaDesk.Replica> answer() {
            return replica == null
                    ? new Answer.Refused<>(
                            refused == null ? "the node refused the request without giving a reason" : refused)
                    : new Answer.Done<>(replica.replica());
        }
    }
}
