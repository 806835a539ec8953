package org.carrel.launch.storage;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// The labeled copies of users' home directories on this node's disk. Every method may block on disk I/O without a
/// timeout.
///
/// If a copy's label has changed since the caller read the `StoredCopy`, methods that take that copy change nothing.
/// The methods are therefore safe to call while sessions start, and while other nodes use the same shared file system.
public interface StoredCopies {
    /// Returns all home directories, replicas and held copies. A copy is included even if only its label remains.
    List<StoredCopy> all() throws IOException;

    /// @param kind `HOME` or `REPLICA`
    StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException;

    /// Replaces the copy's label. Passing `HomeLabel.NONE` turns a held copy into an ordinary set-aside directory.
    /// @return false if nothing was changed
    boolean relabel(StoredCopy copy, HomeLabel label) throws IOException;

    /// Turns a home directory or a replica into a held copy, which can be returned to its owner later. The held
    /// copy keeps its label, and only root can read it.
    /// @param isAccountGone true if the user name no longer belongs to the account that owned the copy. In that
    ///     case, a replica's snapshots are also set aside, and a system account's home directory stays in place
    /// @return false if nothing was changed
    boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException;

    /// Gives a held copy to a user. If the user has no home directory on this node, the copy becomes the home
    /// directory. Otherwise, the copy becomes a folder in the existing home directory.
    /// @return the name of the folder, or empty if the copy became the home directory
    Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException, InterruptedException;
}
