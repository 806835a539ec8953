package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.session.SessionId;

/// One file system that this node's sessions write to.
interface GuardedDisk {
    /// Returns a directory on the disk, by which administrators recognize the disk.
    Path directory();

    FreeSpace space();

    /// Returns the places that are in use, each with the sessions that can write to it.
    Map<Place, Set<SessionId>> writers();

    /// Measures one directory. The result is empty if the directory is on another disk.
    /// @param places the places in that directory, at least one
    Map<Place, Long> measure(List<Place> places) throws IOException, InterruptedException;

    /// Returns how much each uid's running processes have written, as far as that is known.
    Map<Integer, Long> writtenBytesByUid();
}
