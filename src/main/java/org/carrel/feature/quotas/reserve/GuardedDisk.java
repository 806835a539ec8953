package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// One file system that this node's sessions write to.
interface GuardedDisk {
    /// A directory whose growth is attributed to one owner.
    /// @param session the session whose temporary files the directory holds, or empty for a home directory
    record Place(Owner owner, Path directory, Optional<SessionId> session) {}

    /// Returns a directory on the disk, by which administrators recognize the disk.
    Path directory();

    FreeSpace space();

    /// Returns the directories that are in use, each with the sessions that can write to it.
    Map<Place, Set<SessionId>> writers();

    long measure(Place place) throws IOException, InterruptedException;
}
