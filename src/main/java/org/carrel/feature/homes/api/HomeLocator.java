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

    /// Returns the earliest location since which the home has only moved with all its files. A failover or a
    /// move without files changes the result, whereas a complete move does not.
    default Optional<HomeLocations.Entry> origin(Owner owner) {
        return entry(owner);
    }
}
