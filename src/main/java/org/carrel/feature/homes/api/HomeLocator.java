package org.carrel.feature.homes.api;

import org.carrel.domain.placement.HomeLocations;

/// Reports which node stores each home directory.
@FunctionalInterface
public interface HomeLocator {
    /// Returns no locations if homes are on a shared file system.
    HomeLocations locations();
}
