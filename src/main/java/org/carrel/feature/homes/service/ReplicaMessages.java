package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages about replicas of home directories.
@RequiredFields
public final class ReplicaMessages {
    private static final AlertType FROM_EARLIER_VERSION = AlertType.warning("files.other", "{what}", "{next}");

    private ReplicaMessages() {}

    /// @param label the label in the format of `HomeLabel.text`, or null if an earlier version sent the message.
    ///     COMPAT(c597d6f5)
    record Replica(
            String user,
            String home,
            Instant at,
            String missing,
            @Nullable String label,
            boolean empty) {
        static Replica of(ReplicaService.Replica replica) {
            return new Replica(
                    replica.user().value(),
                    replica.home().value(),
                    replica.at(),
                    replica.missing(),
                    replica.label().text(),
                    replica.isEmpty());
        }

        ReplicaService.Replica replica() {
            return new ReplicaService.Replica(
                    Owner.parse(user), new NodeName(home), at, missing, labelOf(label), empty);
        }
    }

    record Returned(String user, String from, Instant at, String folder) {
        static Returned of(ReplicaService.Returned one) {
            return new Returned(one.user().value(), one.from().value(), one.at(), one.folder());
        }

        ReplicaService.Returned returned() {
            return new ReplicaService.Returned(Owner.parse(user), new NodeName(from), at, folder);
        }
    }

    /// Asks for a node's replicas. COMPAT(0.17.0): Carrel 0.17.0 sends neither field, and ignores both.
    /// @param after asks only for the changes since an earlier response
    /// @param user asks only for this user's entries
    public record Query(@Nullable Cursor after, @Nullable String user) {
        Cursor cursor() {
            return after == null ? Cursor.START : after;
        }
    }

    /// Lists the replicas that a node stores.
    /// @param full the reason why the node accepts no new replicas, or null if it accepts them
    /// @param changed the users whose entries this message replaces, or null if it replaces all entries
    /// @param next the cursor for the next request, or null if an earlier version sent the message. COMPAT(0.17.0)
    public record Kept(
            List<Replica> replicas,
            List<Replica> restored,
            List<Returned> returned,
            @Nullable String full,
            @Nullable List<Problem> problems,
            @Nullable List<String> changed,
            @Nullable Cursor next) {
        static Kept of(ReplicaService.Inventory kept) {
            return of(new ReplicaService.Changes(kept, Optional.empty(), Cursor.START));
        }

        static Kept of(ReplicaService.Changes changes) {
            ReplicaService.Inventory kept = changes.inventory();
            return new Kept(
                    kept.replicas().stream().map(Replica::of).toList(),
                    kept.restored().stream().map(Replica::of).toList(),
                    kept.returned().stream().map(Returned::of).toList(),
                    kept.full().orElse(null),
                    kept.problems().stream().map(Problem::of).toList(),
                    changes.users()
                            .map(users -> users.stream().map(Owner::value).toList())
                            .orElse(null),
                    changes.next());
        }

        ReplicaService.Changes changes() {
            Optional<Set<Owner>> users = Optional.ofNullable(changed)
                    .map(names -> names.stream().map(Owner::parse).collect(Collectors.toSet()));
            return new ReplicaService.Changes(kept(), users, next == null ? Cursor.START : next);
        }

        ReplicaService.Inventory kept() {
            if (Math.max(replicas.size(), Math.max(restored.size(), returned.size())) > HomeLocations.MAX_ENTRIES)
                throw new IllegalArgumentException("the message lists too many replicas");
            return new ReplicaService.Inventory(
                    replicas.stream().map(Replica::replica).toList(),
                    restored.stream().map(Replica::replica).toList(),
                    returned.stream().map(Returned::returned).toList(),
                    Optional.ofNullable(full),
                    problems == null
                            ? List.of()
                            : problems.stream()
                                    .limit(AlertSource.MAX_ALERTS)
                                    .map(Problem::alert)
                                    .toList());
        }
    }

    /// @param details null if an earlier version sent the message. COMPAT(0.10.0)
    record Problem(String what, String next, @Nullable Details details) {
        record Details(String key, Map<String, String> values, String severity, String subject, boolean clusterWide) {}

        static Problem of(Alert alert) {
            return new Problem(
                    alert.what(),
                    alert.next(),
                    new Details(
                            alert.key(),
                            alert.message().values(),
                            alert.severity().word(),
                            alert.subject(),
                            alert.isClusterWide()));
        }

        Alert alert() {
            if (details == null) return FROM_EARLIER_VERSION.with("what", what, "next", next);
            return new Alert(
                    new Message(details.key(), details.values(), Map.of(), what),
                    next,
                    Alert.Severity.of(details.severity()),
                    details.subject(),
                    details.clusterWide());
        }
    }

    private static HomeLabel labelOf(@Nullable String text) {
        return text == null ? HomeLabel.NONE : HomeLabel.parse(text);
    }

    /// @param rest the value of `Offer.isReturn`
    /// @param label the label in the format of `HomeLabel.text`, or null if an earlier version sent the message.
    ///     COMPAT(c597d6f5)
    /// @param handOver the value of `Offer.isHandOver`. COMPAT(0.17.0): Carrel 0.17.0 neither sends nor reads it
    /// @param fingerprint null if Carrel 0.17.0 or earlier sent the message. COMPAT(0.17.0)
    public record Receive(
            String user,
            boolean rest,
            @Nullable String label,
            boolean handOver,
            @Nullable String fingerprint,
            boolean move) {
        static Receive of(ReplicaService.Offer offer) {
            return new Receive(
                    offer.user().value(),
                    offer.isReturn(),
                    offer.label().text(),
                    offer.isHandOver(),
                    offer.fingerprint(),
                    offer.isMove());
        }

        public ReplicaService.Offer offer() {
            return new ReplicaService.Offer(
                    Owner.parse(user), labelOf(label), rest, handOver, fingerprint == null ? "" : fingerprint, move);
        }
    }

    /// @param label the label in the format of `HomeLabel.text`
    /// @param ageMillis the time since the walk started. If it is missing, the longest possible walk is assumed
    public record Confirm(
            String user,
            String label,
            String fingerprint,
            boolean empty,
            @Nullable Long ageMillis) {
        private static final Duration DEFAULT_AGE = Duration.ofMinutes(2);

        static Confirm of(ReplicaService.HomeState home) {
            return new Confirm(
                    home.user().value(),
                    home.label().text(),
                    home.fingerprint(),
                    home.isEmpty(),
                    home.age().toMillis());
        }

        ReplicaService.HomeState home() {
            Duration age = ageMillis == null ? DEFAULT_AGE : Duration.ofMillis(ageMillis);
            return new ReplicaService.HomeState(Owner.parse(user), HomeLabel.parse(label), fingerprint, empty, age);
        }
    }

    public record Confirmation(boolean confirmed) {}

    /// @param refused the reason why the transfer was rejected, or null if it was accepted
    public record Receiving(
            @Nullable String transfer, @Nullable String refused) {
        public static Receiving of(Answer<String> answer) {
            return switch (answer) {
                case Answer.Done<String>(var transfer) -> new Receiving(transfer, null);
                case Answer.Refused<String>(var reason) -> new Receiving(null, reason.text());
            };
        }
    }

    /// @param bytes the data, encoded as Base64 in JSON
    public record Write(String transfer, byte[] bytes) {}

    public record Read(String transfer) {}

    /// @param bytes the data, encoded as Base64 in JSON
    /// @param failed the error that ended the transfer, or null if there was no error
    public record Piece(
            byte[] bytes, boolean last, @Nullable String failed) {
        public static Piece of(ReplicaService service, Read request) throws InterruptedException {
            try {
                ReplicaService.Piece piece = service.read(request.transfer());
                return new Piece(piece.bytes(), piece.last(), null);
            } catch (IOException broken) {
                return new Piece(new byte[0], true, String.valueOf(broken.getMessage()));
            }
        }

        ReplicaService.Piece piece() throws IOException {
            if (failed != null) throw new IOException(failed);
            return new ReplicaService.Piece(bytes, last);
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `refusedMessage`.
    /// @param refused the reason why the home was not restored, or null on success
    public record Restored(
            @Nullable Replica replica,
            @Nullable String refused,
            @Nullable Message refusedMessage) {
        public static Restored of(Answer<ReplicaService.Replica> answer) {
            return switch (answer) {
                case Answer.Done<ReplicaService.Replica>(var replica) -> new Restored(Replica.of(replica), null, null);
                case Answer.Refused<ReplicaService.Replica>(var reason) ->
                    new Restored(null, reason.text(), reason.toField());
            };
        }

        Answer<ReplicaService.Replica> answer() {
            return replica == null
                    ? new Answer.Refused<>(Message.read(RemoteHomes.reasonOrDefault(refused), refusedMessage))
                    : new Answer.Done<>(replica.replica());
        }
    }
}
