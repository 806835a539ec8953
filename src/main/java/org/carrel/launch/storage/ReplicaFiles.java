package org.carrel.launch.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;

/// Transfers home directories between nodes, and maintains their replicas on this node's disk. A transfer sends only
/// the changes, and needs a byte stream in each direction.
///
/// If the disk hangs, any method may block until the disk responds. Callers must run only one write operation per user
/// at a time.
public interface ReplicaFiles {
    /// Returns the reason why this node cannot take part in transfers, if any.
    Optional<String> transferProblem();

    /// Sends a user's files to another node, and then closes `to`.
    /// @param copy a home directory, or a former home or replica that Carrel has set aside
    /// @param user the user whose permissions are used to read the files. If `copy` was set aside, this user also
    ///     becomes its owner.
    /// @throws IOException if `copy` does not exist
    void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to) throws IOException, InterruptedException;

    /// Walks through the user's home directory once, and returns a text that differs after any change to it.
    /// @param minAge how long ago the last change must have been; longer than the step of the disk's timestamps
    /// @return an empty string if a later change might go unnoticed
    String fingerprint(Owner user, Duration minAge) throws IOException, InterruptedException;

    /// Writes the user's home directory to disk, so that its current content survives a power cut.
    void flush(Owner user) throws IOException;

    /// Receives a home directory from another node, and atomically replaces this node's replica. The previous
    /// replica becomes a snapshot. A failed transfer leaves the replica unchanged and leaves no files behind.
    ///
    /// A file with the same size and modification time counts as unchanged. If `label.transfer()` has a
    /// fingerprint, the file's change time must also be older than the previous transfer. To compare the contents
    /// of all files, set `verified` to the same time as `at`.
    /// @param label the label of the new replica
    void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Receives files from another node into a new folder in the user's home directory. Files that the home already
    /// has in the same version are skipped.
    /// @param isHandOver if false, the editors' own state goes into a hidden directory of the home (ADR 150)
    /// @return the name of the new folder, which starts with `folder`, or empty if all files were skipped
    Optional<String> receiveIntoFolder(
            Owner user, String folder, boolean isHandOver, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Atomically turns this node's replica into the user's home directory. Any previous home on this node is
    /// renamed and kept. The snapshots share files with the home until `unshareSnapshots` has finished.
    /// @throws IOException if there is no replica
    void restore(Owner user) throws IOException, InterruptedException;

    /// Gives the snapshots their own copies of some of the files that they share with the home since `restore`.
    /// A file that has been written to since then is removed from the snapshots instead. One call takes a few
    /// seconds, and changes the change times of files in the home.
    /// @return whether work is left
    boolean unshareSnapshots(Owner user) throws IOException, InterruptedException;

    /// Deletes a replica's expired snapshots and the remains of interrupted transfers.
    /// @param isObsolete whether the replica itself is no longer needed. If true, the replica becomes a snapshot
    ///     and expires like any other snapshot.
    void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException;

    /// Deletes a few of the least useful snapshots, if all of them would exceed `maxBytes` at the size of the newest
    /// one. Call this method after each transfer. See `SnapshotRetention.surplus` for what stays.
    void limitSnapshots(Owner user, long maxBytes, Instant now) throws IOException, InterruptedException;

    /// Walks through the user's home directory once, before a move.
    HomeContents inspect(Owner user) throws IOException, InterruptedException;

    /// Works like `receive`, but for a home that is about to move here. No file is excluded, all contents are
    /// compared, and the transfer fails if any file is missing.
    void receiveWhole(Owner user, HomeLabel label, InputStream from, OutputStream to)
            throws IOException, InterruptedException;

    /// Turns the user's home directory into the replica, after the home has moved. Any previous replica becomes a
    /// snapshot. This is the reverse of `restore`.
    /// @param label the label of the new replica
    void demote(Owner user, HomeLabel label) throws IOException, InterruptedException;
}
