package org.carrel.feature.homes.api;

import org.carrel.domain.placement.HomeLocations;

/// Reports which node stores each home directory.
@FunctionalInterface
public interface HomeLocator {
    /// Returns each user's home node. The result is empty if home directories are on a shared file system.
    HomeLocations locations();
}
