package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.AlertSource;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService.Answer;

/// One node's operations on replicas of home directories, called locally or over a peer connection. Every method may
/// block.
///
/// The sending node calls `receive`, and then relays bytes between the `ReplicaFiles` of both nodes. It passes its own
/// output to `write`, and calls `read` for the receiver's output until the transfer is finished.
public interface ReplicaService {
    /// The maximum number of bytes in a `write` or a `read`.
    int MAX_PIECE_BYTES = 512 << 10;

    Inventory inventory() throws IOException, InterruptedException;

    /// @param replicas the replicas on this node's disk
    /// @param restored the replicas that became homes on this node, whose former nodes may have more files; a node
    ///     with an earlier version returns its files only if it is listed here
    /// @param returned the folders that homes on this node have received recently
    /// @param full the reason why this node accepts no transfers, if any
    /// @param problems the alerts about this node's homes
    record Inventory(
            List<Replica> replicas,
            List<Replica> restored,
            List<Returned> returned,
            Optional<String> full,
            List<AlertSource.Alert> problems) {
        public Inventory {
            replicas = List.copyOf(replicas);
            restored = List.copyOf(restored);
            returned = List.copyOf(returned);
            problems = List.copyOf(problems);
        }

        public Optional<Replica> of(Owner user) {
            return replicas.stream().filter(one -> one.user().equals(user)).findFirst();
        }
    }

    /// @param home    the node that sent it
    /// @param at      when its transfer started, by the clock of the node that stores it
    /// @param missing which files could not be read; usually empty
    record Replica(Owner user, NodeName home, Instant at, String missing, HomeLabel label, boolean isEmpty) {
        /// Creates a replica without a label, as earlier versions report it.
        public Replica(Owner user, NodeName home, Instant at, String missing) {
            this(user, home, at, missing, HomeLabel.NONE, false);
        }
    }

    /// @param from the node on which the files were written
    /// @param folder the folder in the user's home that contains the differing files
    record Returned(Owner user, NodeName from, Instant at, String folder) {}

    /// @param label    `HomeLabel.NONE` if the sender runs an earlier version
    /// @param isReturn false to update the replica; true to add the files that differ to the home, in a new folder
    record Offer(Owner user, HomeLabel label, boolean isReturn) {}

    /// Starts a transfer. The transfer is canceled if the sender makes no call for a minute.
    /// @param from the caller, according to its certificate
    /// @return the name of the transfer, or the reason for a refusal
    Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException;

    void write(String transfer, byte[] bytes) throws IOException, InterruptedException;

    /// Returns the receiver's next output, and waits several seconds if there is none.
    /// @throws IOException if the transfer has failed
    Piece read(String transfer) throws IOException, InterruptedException;

    /// @param last whether the transfer is finished
    record Piece(byte[] bytes, boolean last) {}

    /// Makes the replica on this node the home, if the home's node is unreachable.
    Answer<Replica> restore(Owner user) throws IOException, InterruptedException;

    /// Makes the replica on this node the home, because the home is missing, empty or older on its own node.
    /// @param from the caller, according to its certificate; only the home's node may ask
    Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException;
}
