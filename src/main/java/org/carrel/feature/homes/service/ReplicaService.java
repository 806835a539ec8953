package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService.Answer;

/// One node's operations on replicas of home directories, called locally or over a peer connection. Every method may
/// block.
///
/// The sending node starts a transfer with `receive`. It then sends its rsync output with `write` and fetches the
/// receiver's rsync output with `read`, until the transfer is finished.
public interface ReplicaService {
    /// The maximum number of bytes in a `write` or a `read`.
    int MAX_PIECE_BYTES = 512 << 10;

    /// Another node sends only what has changed since the previous call.
    Inventory inventory() throws IOException, InterruptedException;

    /// Returns one user's entries. Do not rely on `full` and `problems` in the result.
    Inventory inventoryOf(Owner user) throws IOException, InterruptedException;

    Changes changesSince(Cursor after) throws IOException, InterruptedException;

    /// A node's report on its replicas and home directories.
    /// @param replicas the replicas on this node's disk
    /// @param restored the replicas that became home directories on this node. The former home nodes may have more
    ///     files. COMPAT(c597d6f5): A former home node with an earlier Carrel version returns those files only if
    ///     this list names it
    /// @param returned the folders of files that former home nodes recently sent back to this node
    /// @param full the reason why this node accepts no transfers, if any
    /// @param problems the alerts about this node's home directories
    record Inventory(
            List<Replica> replicas,
            List<Replica> restored,
            List<Returned> returned,
            Optional<String> full,
            List<Alert> problems) {
        static final Inventory EMPTY = new Inventory(List.of(), List.of(), List.of(), Optional.empty(), List.of());

        /// The value of `full` during an evacuation. Nodes compare this text, so it must not change.
        /// COMPAT(0.17.0): A node with Carrel 0.17.0 treats it like a full disk, and chooses another node at
        /// the next update.
        static final String EVACUATING = "the node is being evacuated";

        public Inventory {
            replicas = List.copyOf(replicas);
            restored = List.copyOf(restored);
            returned = List.copyOf(returned);
            problems = List.copyOf(problems);
        }

        boolean isEvacuating() {
            return full.equals(Optional.of(EVACUATING));
        }

        public Optional<Replica> of(Owner user) {
            return replicas.stream().filter(one -> one.user().equals(user)).findFirst();
        }

        /// Keeps the entries of the matching users, and everything that describes the node itself.
        Inventory only(Predicate<Owner> users) {
            return new Inventory(
                    replicas.stream().filter(one -> users.test(one.user())).toList(),
                    restored.stream().filter(one -> users.test(one.user())).toList(),
                    returned.stream().filter(one -> users.test(one.user())).toList(),
                    full,
                    problems);
        }

        /// Groups the entries for a comparison. Each entry is paired with the name of its list.
        Map<Owner, List<Object>> entriesByUser() {
            Map<Owner, List<Object>> entries = new HashMap<>();
            BiConsumer<Owner, Object> add = (user, entry) ->
                    entries.computeIfAbsent(user, _ -> new ArrayList<>()).add(entry);
            replicas.forEach(one -> add.accept(one.user(), Map.entry("replicas", one)));
            restored.forEach(one -> add.accept(one.user(), Map.entry("restored", one)));
            returned.forEach(one -> add.accept(one.user(), Map.entry("returned", one)));
            return entries;
        }
    }

    /// The changes to a node's inventory.
    /// @param inventory the current entries of `users`
    /// @param users the users whose entries have changed or are gone. If absent, `inventory` is complete
    /// @param next the cursor for the next request
    record Changes(Inventory inventory, Optional<Set<Owner>> users, Cursor next) {
        /// @param before the inventory at the cursor of the request
        Inventory applyTo(Inventory before) {
            if (users.isEmpty()) return inventory;
            Set<Owner> changed = users.get();
            Inventory unchanged = before.only(user -> !changed.contains(user));
            return new Inventory(
                    concat(unchanged.replicas(), inventory.replicas()),
                    concat(unchanged.restored(), inventory.restored()),
                    concat(unchanged.returned(), inventory.returned()),
                    inventory.full(),
                    inventory.problems());
        }

        private static <T> List<T> concat(List<T> first, List<T> second) {
            return Stream.concat(first.stream(), second.stream()).toList();
        }
    }

    /// A replica of a user's home directory.
    /// @param home the node that sent the replica
    /// @param at when the transfer or the last confirmed walk started, by the receiving node's clock
    /// @param missing the files that could not be read; usually empty
    record Replica(Owner user, NodeName home, Instant at, String missing, HomeLabel label, boolean isEmpty) {
        /// Creates a replica without a label. COMPAT(c597d6f5): Earlier Carrel versions report replicas this way.
        public Replica(Owner user, NodeName home, Instant at, String missing) {
            this(user, home, at, missing, HomeLabel.NONE, false);
        }

        /// Returns whether this replica shows the same or a later state of the home. Clocks decide only if a
        /// lineage is unknown.
        boolean isAsNewAs(Replica other) {
            if (label.lineage().isEmpty() || other.label().lineage().isEmpty()) return !at.isBefore(other.at());
            return !other.label().isNewerThan(label) && !other.label().divergesFrom(label);
        }
    }

    /// The files that a user got back from a former home directory.
    /// @param from the node on which the files were written
    /// @param folder the folder in the current home directory that contains the files. Only files that differed are
    ///     included
    record Returned(Owner user, NodeName from, Instant at, String folder) {}

    /// An offer to send a user's files.
    /// @param label `HomeLabel.NONE` if the sender runs an earlier Carrel version. COMPAT(c597d6f5)
    /// @param isReturn if false, the files update the replica. If true, the files that differ go into a new folder
    ///     in the user's home directory
    /// @param isHandOver whether the returned files are those of a removed user
    /// @param fingerprint the home's fingerprint from before this offer, or an empty string
    /// @param isMove whether the replica is about to become the home, so that it needs every file
    record Offer(
            Owner user, HomeLabel label, boolean isReturn, boolean isHandOver, String fingerprint, boolean isMove) {
        public Offer(Owner user, HomeLabel label, boolean isReturn, boolean isHandOver, String fingerprint) {
            this(user, label, isReturn, isHandOver, fingerprint, false);
        }

        public Offer(Owner user, HomeLabel label, boolean isReturn) {
            this(user, label, isReturn, false, "");
        }
    }

    /// A home directory as its node has just found it.
    /// @param age the time since the walk for the fingerprint started. It is a duration because the clocks of two
    ///     nodes may differ
    record HomeState(Owner user, HomeLabel label, String fingerprint, boolean isEmpty, Duration age) {}

    /// Asks whether this node's replica equals the home, so that no transfer is needed. If it does, the replica
    /// counts as updated at the start of the walk.
    /// @param from the caller, according to its certificate
    boolean confirm(HomeState home, NodeId from) throws IOException, InterruptedException;

    /// Starts a transfer. The transfer is canceled if the sender makes no call for a minute.
    /// @param from the caller, according to its certificate
    /// @return the name of the transfer, or the reason for a refusal
    Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException;

    void write(String transfer, byte[] bytes) throws IOException, InterruptedException;

    /// Returns the next rsync output of the receiving node. If no output is available, waits for several seconds.
    /// @throws IOException if the transfer has failed
    Piece read(String transfer) throws IOException, InterruptedException;

    /// @param last whether the transfer is finished
    record Piece(byte[] bytes, boolean last) {}

    /// If the user's home node is unreachable, makes this node's replica the new home directory.
    Answer<Replica> restore(Owner user) throws IOException, InterruptedException;

    /// Makes this node's replica the new home directory. The home node calls this method when its own directory is
    /// missing, empty or outdated.
    /// @param from the caller, according to its certificate. Any caller other than the home node is refused
    Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException;
}
