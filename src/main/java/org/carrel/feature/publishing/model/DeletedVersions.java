package org.carrel.feature.publishing.model;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The versions of a pin that its owners have deleted. They stay in the app's record until newer versions displace
/// them, because merging would restore them.
/// @param versions newest first
public record DeletedVersions(List<Version> versions) {
    /// Much more than the number of versions that an app's record keeps. COMPAT(0.10.0): Nodes with 0.10.0 merge with
    /// this limit.
    private static final int MAX_VERSIONS = 100;

    /// The fields of [AppVersion] that order and identify it.
    public record Version(int number, int id) {}

    public DeletedVersions {
        versions = versions.stream()
                .distinct()
                .sorted(Comparator.comparingInt(Version::number)
                        .thenComparingInt(Version::id)
                        .reversed())
                .limit(MAX_VERSIONS)
                .toList();
    }

    public static DeletedVersions of(AppVersion version) {
        return new DeletedVersions(List.of(new Version(version.number(), version.id())));
    }

    public DeletedVersions merged(DeletedVersions other) {
        return new DeletedVersions(
                Stream.concat(versions.stream(), other.versions.stream()).toList());
    }

    /// Returns whether the version is in the list, or is so old that the list would have dropped it.
    public boolean mayInclude(AppVersion version) {
        return versions.stream().anyMatch(it -> it.id() == version.id())
                || versions.size() == MAX_VERSIONS
                        && version.number() < versions.getLast().number();
    }

    /// Returns the app without the deleted versions. A version that another gateway made live meanwhile stays.
    public PublishedApp removeFrom(PublishedApp app) {
        VersionHistory history = app.history();
        Set<Integer> ids = versions.stream().map(Version::id).collect(Collectors.toCollection(HashSet::new));
        history.live().ifPresent(live -> ids.remove(live.id()));
        return app.with(new VersionHistory(
                history.versions().stream().filter(it -> !ids.contains(it.id())).toList(), history.deployments()));
    }
}
