package org.carrel.feature.homes.api;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;

/// The records of homes in a state directory that no server is using.
public interface StoredHomes {
    /// Returns the files in which the locations of homes are recorded.
    List<Path> locationFiles(Path stateDirectory);

    /// Reads the locations of homes, whichever version wrote them.
    HomeLocations storedLocations(Settings settings) throws IOException;

    /// Adds locations that the cluster has recorded. A stored location that is newer stays in effect.
    void mergeLocations(Settings settings, HomeLocations locations) throws IOException;

    /// Records that the home directories of the nodes in `others` were restored to this disk. Carrel updates their
    /// recorded locations at its next startup.
    void takeOver(Settings settings, Set<NodeName> others) throws IOException;
}
