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
    /// Returns the reason why this node cannot take part in transfers, if any.
    Optional<String> transferProblem();

    /// Runs the sending end of a transfer for a home or a held copy, and then closes `to`.
    /// @param user the user with whose permissions the files are read, and who becomes the owner of a held copy
    /// @throws IOException if the copy does not exist
    void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to) throws IOException, InterruptedException;

    /// Runs the receiving end of a transfer. The replica is replaced atomically, and the previous replica is kept
    /// as a snapshot. A failed transfer leaves the replica unchanged and uses no space afterward.
    /// @param label the label of the new replica. If its transfer's `verified` equals `at`, the contents of all
    ///     files are compared. Otherwise, files with the same size and time count as unchanged
    void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Receives the files that the user's home on this node lacks, or has in another version, into a new folder there.
    /// @return the name of the folder, which starts with `folder`; empty if no file differed
    Optional<String> receiveIntoFolder(
            Owner user, String folder, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Makes the replica the home, in one step. The previous home on this node is set aside.
    /// @throws IOException if there is no replica
    void restore(Owner user) throws IOException, InterruptedException;

    /// Deletes the snapshots that have expired, and the remains of interrupted transfers.
    /// @param isObsolete the replica is no longer needed. It becomes a snapshot, and expires like the others
    void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException;
}
