package org.carrel.domain.app;

import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;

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

    public static SessionVersion of(VersionHistory history, String release, String sessionName) {
        // Identical uploads can share a release.
        List<AppVersion> candidates = history.built()
                .filter(version -> version.release().map(Release::name).equals(Optional.of(release)))
                .toList();
        Optional<AppVersion> current = candidates.stream()
                .filter(version -> version.previewName().equals(sessionName))
                .findFirst()
                .or(() -> history.live().filter(candidates::contains));
        Optional<Integer> number =
                current.or(() -> candidates.stream().findFirst()).map(AppVersion::number);
        if (current.isPresent() || history.live().isEmpty()) return new SessionVersion(number, Status.CURRENT);
        return new SessionVersion(
                number, number.orElse(0) > history.live().get().number() ? Status.WITHDRAWN : Status.SUPERSEDED);
    }
}
