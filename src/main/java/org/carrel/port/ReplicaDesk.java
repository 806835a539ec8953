package org.carrel.port;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.port.HomeDesk.Answer;

/// One node's part in replicas of users' homes: this one's own, or another's through its door. All of it may block.
///
/// The home's node asks another one to `receive`, and then carries the bytes between `ReplicaFiles` at both ends: what
/// its own end says it gives to `write`, and what the other end says it fetches by `read`, until that says the end.
public interface ReplicaDesk {
    /// Most bytes of a `write` or `read`.
    int PIECE = 512 << 10;

    Kept kept() throws IOException, InterruptedException;

    /// @param replicas here
    /// @param restored replicas with which homes that are here now went on, for what is on their old machines only
    /// @param returned files that came into homes here when such a machine was back, lately
    /// @param full     why no new ones are taken. A sentence
    record Kept(List<Replica> replicas, List<Replica> restored, List<Returned> returned, Optional<String> full) {
        public Kept {
            replicas = List.copyOf(replicas);
            restored = List.copyOf(restored);
            returned = List.copyOf(returned);
        }

        public Optional<Replica> of(Owner user) {
            return replicas.stream().filter(one -> one.user().equals(user)).findFirst();
        }
    }

    /// @param home    the node it came from
    /// @param at      when its transfer began, by the clock of the node that keeps it
    /// @param missing what could not be read there, in a few words; mostly empty
    record Replica(Owner user, NodeName home, Instant at, String missing) {}

    /// @param from   the home until its machine fell silent
    /// @param folder in the user's home, with what differed there
    record Returned(Owner user, NodeName from, Instant at, String folder) {}

    /// Begins a transfer. Ends by itself when nobody asks for it in a minute.
    /// @param from who asks, as its certificate says
    /// @param rest false: a replica of the home; true: what its old machine has and the home here doesn't
    /// @return the name of the transfer, or why not
    Answer<String> receive(Owner user, NodeId from, boolean rest) throws IOException, InterruptedException;

    void write(String transfer, byte[] bytes) throws IOException, InterruptedException;

    /// Waits for some seconds when there is nothing to be said.
    /// @throws IOException when the transfer has failed
    Piece read(String transfer) throws IOException, InterruptedException;

    /// @param last the transfer is done
    record Piece(byte[] bytes, boolean last) {}

    /// The replica here becomes the home, when the home's machine is out of reach.
    Answer<Replica> restore(Owner user) throws IOException, InterruptedException;

    /// Makes the replica on this node the home, because the home's own node has lost its files.
    /// @param from the caller, according to its certificate; only the home's node may ask
    Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException;
}
