package org.carrel.domain.app;

import java.util.Optional;

/// The version of a published app that a session runs.
/// @param number empty if the version is no longer kept
public record SessionVersion(Optional<Integer> number, Status status) {
    public enum Status {
        /// The session runs the live version, or a version that an app owner chose to preview.
        CURRENT,
        /// A later version is live.
        SUPERSEDED,
        /// The app was rolled back to an earlier version.
        WITHDRAWN
    }
}
