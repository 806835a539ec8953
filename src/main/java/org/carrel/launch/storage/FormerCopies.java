package org.carrel.launch.storage;

import java.io.IOException;
import java.util.List;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;

/// The former home directories, replicas and snapshots that were set aside on this node's disk. Every method may block.
public interface FormerCopies {
    /// The lineage of a directory whose relation to the home is not known. No other copy includes it.
    Lineage UNKNOWN = new Lineage("unknown", List.of());

    /// Returns all directories that were set aside, including those that will not be returned to a user.
    ///
    /// A label has the account, unless an earlier Carrel version did not record it. It has a lineage only if the
    /// copy may contain work that never reached the home, unlike a snapshot or the source of a completed move.
    List<StoredCopy> formerCopies() throws IOException;

    /// Permanently deletes one of the [#formerCopies]. After a failure, another call continues the deletion.
    void erase(StoredCopy former) throws IOException, InterruptedException;
}
