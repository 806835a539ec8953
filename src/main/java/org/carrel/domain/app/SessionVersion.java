package org.carrel.domain.app;

import java.util.Optional;

/// The version of a published app that a session runs.
/// @param number empty if the version is no longer kept
public record SessionVersion(Optional<Integer> number, Status status) {
    public enum Status {
        /// The live version, or a preview that an owner chose.
        CURRENT,
        /// A later version is live.
        SUPERSEDED,
        /// The app was rolled back to an earlier version.
        WITHDRAWN
    }
}
