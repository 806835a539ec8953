package org.carrel.feature.homes.api;

import java.util.Optional;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;

/// Reports which node stores each home directory.
@FunctionalInterface
public interface HomeLocator {
    /// Returns each user's home node. The result is empty if home directories are on a shared file system.
    HomeLocations locations();

    default Optional<HomeLocations.Entry> entry(Owner owner) {
        return locations().entry(owner);
    }
}
