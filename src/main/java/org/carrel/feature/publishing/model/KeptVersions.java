package org.carrel.feature.publishing.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The versions of a pin whose owners chose how many versions to keep, or deleted one (ADR 115).
/// @param minNumber versions with a lower number have expired. It never falls, because their files may be gone
/// @param versions newest first
/// @param deleted the IDs of those `versions` that were deleted. [DeletedVersions] may forget them before they expire
public record KeptVersions(int minNumber, List<KeptVersion> versions, List<Integer> deleted) {
    public static final KeptVersions NONE = new KeptVersions(0, List.of(), List.of());
    public static final int MAX_VERSIONS = 100;

    public KeptVersions {
        versions = versions.stream()
                .filter(it -> it.version().number() >= minNumber)
                .collect(Collectors.toMap(it -> it.version().id(), it -> it, KeptVersion::merged))
                .values()
                .stream()
                .sorted(Comparator.comparing(KeptVersion::version, AppVersion.NEWEST_FIRST))
                .toList();
        deleted = versions.stream()
                .map(it -> it.version().id())
                .filter(deleted::contains)
                .toList();
    }

    public KeptVersions without(DeletedVersions gone) {
        return merged(new KeptVersions(
                minNumber,
                versions,
                gone.versions().stream().map(DeletedVersions.Version::id).toList()));
    }

    /// Adds the versions that have been live, and lets all but the newest `count` expire.
    public KeptVersions keeping(int count, VersionHistory history) {
        KeptVersions all = merged(new KeptVersions(
                0,
                history.built()
                        .flatMap(it -> KeptVersion.of(history, it).stream())
                        .toList(),
                List.of()));
        return all.versions.size() < count
                ? all
                : new KeptVersions(all.versions.get(count - 1).version().number(), all.versions, all.deleted);
    }

    public KeptVersions merged(KeptVersions other) {
        return new KeptVersions(
                Math.max(minNumber, other.minNumber),
                Stream.concat(versions.stream(), other.versions.stream()).toList(),
                Stream.concat(deleted.stream(), other.deleted.stream()).toList());
    }

    /// Returns the app with the kept versions, and without the expired and deleted ones.
    public PublishedApp applyTo(PublishedApp app) {
        VersionHistory history = app.history();
        List<AppVersion> recent = Stream.concat(history.live().stream(), history.previousLive().stream())
                .toList();
        List<AppVersion> remaining = history.versions().stream()
                .filter(it -> it.number() >= minNumber || !it.isPin() || recent.contains(it))
                .filter(it -> !deleted.contains(it.id()) || history.live().equals(Optional.of(it)))
                .toList();
        return app.with(new VersionHistory(remaining, history.deployments()))
                .withKept(versions.stream()
                        .filter(it -> !deleted.contains(it.version().id()))
                        .toList());
    }
}
