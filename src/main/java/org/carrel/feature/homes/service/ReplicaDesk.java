package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Troubles;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;

/// One node's part in the replicas of users' homes, either this node's or another's. Every method may block.
///
/// The sending node calls `receive`, and then carries the bytes between the `ReplicaFiles` at both ends. It passes its
/// own end's output to `write`, and calls `read` for the other end's output until the transfer is finished.
public interface ReplicaDesk {
    /// The maximum number of bytes in a `write` or a `read`.
    int PIECE = 512 << 10;

    Kept kept() throws IOException, InterruptedException;

    /// @param replicas the replicas on this node's disk
    /// @param restored the replicas that became homes on this node, while their former nodes may have more files.
    ///                 Nodes with an earlier version return their files only if they find themselves here
    /// @param returned the folders that homes on this node have received recently
    /// @param full     why this node accepts no transfer, as a sentence
    /// @param problems with this node's homes, for administrators
    record Kept(
            List<Replica> replicas,
            List<Replica> restored,
            List<Returned> returned,
            Optional<String> full,
            List<Troubles.Trouble> problems) {
        public Kept {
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
        /// As earlier versions describe a replica.
        public Replica(Owner user, NodeName home, Instant at, String missing) {
            this(user, home, at, missing, HomeLabel.NONE, false);
        }
    }

    /// @param from   the node on which the files were written
    /// @param folder in the user's home, with the files that differed
    record Returned(Owner user, NodeName from, Instant at, String folder) {}

    /// @param label    `HomeLabel.NONE` if the sender runs an earlier version
    /// @param isReturn false to update the replica; true to add the files that differ to the home, in a new folder
    record Offer(Owner user, HomeLabel label, boolean isReturn) {}

    /// Starts a transfer. The transfer is canceled if the sender makes no call for a minute.
    /// @param from the caller, according to its certificate
    /// @return the name of the transfer, or the reason for a refusal
    Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException;

    void write(String transfer, byte[] bytes) throws IOException, InterruptedException;

    /// Waits for some seconds when there is nothing to be said.
    /// @throws IOException when the transfer has failed
    Piece read(String transfer) throws IOException, InterruptedException;

    /// @param last the transfer is done
    record Piece(byte[] bytes, boolean last) {}

    /// The replica here becomes the home, when the home's machine is out of reach.
    Answer<Replica> restore(Owner user) throws IOException, InterruptedException;

    /// Makes the replica on this node the home, because the home is missing, empty or older on its own node.
    /// @param from the caller, according to its certificate; only the home's node may ask
    Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException;
}
