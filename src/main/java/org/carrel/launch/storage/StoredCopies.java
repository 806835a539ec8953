package org.carrel.launch.storage;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// The labeled copies of users' homes on this node's disk. Every method may block for as long as the disk does.
///
/// A method that takes a `StoredCopy` changes nothing if the copy's label has changed since it was read. This makes
/// the methods safe while sessions start, and while other nodes work on the same shared file system.
public interface StoredCopies {
    /// All homes, replicas and held copies, including those of which only the label is left.
    List<StoredCopy> all() throws IOException;

    /// @param kind `HOME` or `REPLICA`
    StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException;

    /// Replaces the label. A held copy whose label becomes `HomeLabel.NONE` is an ordinary directory that was set
    /// aside.
    /// @return false if nothing was changed
    boolean relabel(StoredCopy copy, HomeLabel label) throws IOException;

    /// Sets a home or a replica aside with its label, so that it can be returned later. Only root can read it there.
    /// @param isAccountGone the name no longer belongs to the copy's account, so the snapshots of a replica are set
    ///                      aside too. The home of a system account stays in place
    /// @return false if nothing was changed
    boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException;

    /// Gives a held copy to a user on this node. It becomes the user's home if the user has none here, and a folder in
    /// the home otherwise.
    /// @return the name of the folder, if the copy became one
    Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException, InterruptedException;
}
