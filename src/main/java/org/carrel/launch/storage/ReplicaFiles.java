package org.carrel.launch.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;

/// Transfers homes between nodes, and maintains the replicas on this node's disk. The two ends of a transfer exchange
/// bytes until it is finished, and only changes are sent. Every method may block for as long as the disk does.
///
/// The caller must not run two of the methods that write for the same user at the same time.
public interface ReplicaFiles {
    /// Why this node cannot take part in transfers, as a sentence.
    Optional<String> obstacle();

    /// The sending end. Lets the other end read a home or a held copy, and then closes `to`.
    /// @param user with whose rights the files are read. A held copy is given to this user
    /// @throws IOException if the copy does not exist
    void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to) throws IOException, InterruptedException;

    /// The receiving end. Replaces the replica as a whole, and keeps the previous replica as a snapshot. A transfer
    /// that fails leaves the replica unchanged and uses no space afterwards.
    /// @param label of the new replica. If its transfer's `verified` equals `at`, the contents of all files are
    ///              compared. Otherwise, files with the same size and time count as unchanged
    void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Receives the files that the user's home on this node lacks, or has in another version, into a new folder there.
    /// @return the name of the folder, which starts with `folder`; empty if no file differed
    Optional<String> receiveBeside(Owner user, String folder, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Makes the replica the home, in one step. The previous home on this node is set aside.
    /// @throws IOException if there is no replica
    void restore(Owner user) throws IOException, InterruptedException;

    /// Deletes the snapshots that have expired, and the remains of interrupted transfers.
    /// @param isObsolete the replica is no longer needed. It becomes a snapshot, and expires like the others
    void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException;
}
