package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.SessionVersion;

/// The versions of a published app and their deployments.
///
/// The live version is not stored, but is derived from the successful deployments. A version whose deployment failed
/// therefore never becomes live, even if nodes receive updates out of order.
/// @param versions newest first
/// @param deployments newest first
public record VersionHistory(List<AppVersion> versions, List<Deployment> deployments) {
    public static final VersionHistory NONE = new VersionHistory(List.of(), List.of());
    /// The number of built versions to keep. The same number of unbuilt versions is kept in addition. The live
    /// version and the previously live version are always kept.
    public static final int VERSIONS_KEPT = 10;

    static final int DEPLOYMENTS_KEPT = 30;

    public VersionHistory {
        versions = List.copyOf(versions);
        deployments = List.copyOf(deployments);
    }

    public Optional<AppVersion> version(int id) {
        return versions.stream().filter(it -> it.id() == id).findFirst();
    }

    public Optional<Deployment> deployment(String id) {
        return deployments.stream().filter(it -> it.id().equals(id)).findFirst();
    }

    /// Returns the built versions, newest first.
    public Stream<AppVersion> built() {
        return versions.stream().filter(it -> it.release().isPresent());
    }

    /// Returns the live version, which new sessions run.
    public Optional<AppVersion> live() {
        return lastActivations(deployments).stream().findFirst().flatMap(it -> version(it.version()));
    }

    /// Returns whether this deployment determines the live version.
    public boolean isLive(Deployment deployment) {
        return lastActivations(deployments).stream()
                .limit(1)
                .anyMatch(it -> it.id().equals(deployment.id()));
    }

    public Optional<AppVersion> previousLive() {
        return lastActivations(deployments).stream().skip(1).findFirst().flatMap(it -> version(it.version()));
    }

    /// Returns whether one of the stored deployments made the version live.
    public boolean wasActivated(AppVersion version) {
        return activation(version).isPresent();
    }

    Optional<Deployment> activation(AppVersion version) {
        return deployments.stream()
                .filter(it -> it.version() == version.id() && it.activates() && it.succeeded())
                .findFirst();
    }

    public int nextNumber() {
        return versions.stream().mapToInt(AppVersion::number).max().orElse(0) + 1;
    }

    public long nextSequence() {
        return deployments.isEmpty() ? 1 : deployments.getFirst().sequence() + 1;
    }

    /// Returns a sequence number that also ranks above the concurrent deployments before this time.
    public long sequenceAt(Instant time) {
        return Math.max(nextSequence(), time.toEpochMilli());
    }

    /// Returns the timestamp for the next deployment. COMPAT(c597d6f5): Earlier Carrel versions order deployments by
    /// time. The result is therefore later than every existing deployment, even if this node's clock is behind.
    public Instant nextTime(Instant now) {
        return deployments.stream()
                .map(it -> it.at().plusMillis(1))
                .reduce(now, (one, other) -> one.isAfter(other) ? one : other);
    }

    public VersionHistory with(AppVersion version) {
        return merged(new VersionHistory(List.of(version), List.of()));
    }

    public VersionHistory with(Deployment deployment) {
        return merged(new VersionHistory(List.of(), List.of(deployment)));
    }

    /// Records the outcome of a deployment.
    /// @param release the build result, if the build succeeded
    public VersionHistory ended(Deployment deployment, Deployment.Outcome outcome, Optional<Release> release) {
        List<AppVersion> built =
                release.flatMap(made -> version(deployment.version()).map(it -> it.built(made))).stream()
                        .toList();
        return merged(new VersionHistory(built, List.of(deployment.ended(outcome))));
    }

    public VersionHistory merged(VersionHistory other) {
        VersionHistory all = union(other);
        return pruned(all.versions, all.deployments);
    }

    VersionHistory union(VersionHistory other) {
        List<Deployment> done = Stream.concat(deployments.stream(), other.deployments.stream())
                .collect(Collectors.toMap(Deployment::id, it -> it, Deployment::merged))
                .values()
                .stream()
                .sorted(Deployment.NEWEST_FIRST)
                .toList();
        List<AppVersion> all = Stream.concat(versions.stream(), other.versions.stream())
                .collect(Collectors.toMap(AppVersion::id, it -> it, AppVersion::merged))
                .values()
                .stream()
                .sorted(AppVersion.NEWEST_FIRST)
                .toList();
        return new VersionHistory(all, done);
    }

    /// Makes the version numbers unique. Duplicates arise when two gateways accept uploads concurrently.
    /// Renumbering is not part of merging, because the new numbers depend on which versions a node has received so
    /// far.
    public VersionHistory renumbered() {
        if (hasUniqueNumbers()) return this;
        List<AppVersion> oldestFirst = new ArrayList<>();
        for (AppVersion version : versions.reversed())
            oldestFirst.add(
                    oldestFirst.isEmpty()
                            ? version
                            : version.numberedAtLeast(oldestFirst.getLast().number() + 1));
        return new VersionHistory(oldestFirst.reversed(), deployments);
    }

    private boolean hasUniqueNumbers() {
        for (int i = 1; i < versions.size(); i++)
            if (versions.get(i - 1).number() <= versions.get(i).number()) return false;
        return true;
    }

    /// Drops old versions and deployments. This node may need a dropped entry again, for example when a newer
    /// deployment is abandoned. The replicated store then restores the entry from another node that still has it.
    private static VersionHistory pruned(List<AppVersion> versions, List<Deployment> deployments) {
        List<Deployment> activations = lastActivations(deployments);
        List<Deployment> kept = deployments.stream()
                .filter(it -> deployments.indexOf(it) < DEPLOYMENTS_KEPT || activations.contains(it))
                .toList();
        Set<Integer> needed = new HashSet<>();
        for (Deployment one : kept) if (one.runs() || activations.contains(one)) needed.add(one.version());
        for (boolean built : List.of(true, false))
            versions.stream()
                    .filter(it -> it.release().isPresent() == built)
                    .limit(VERSIONS_KEPT)
                    .forEach(it -> needed.add(it.id()));
        return new VersionHistory(
                versions.stream().filter(it -> needed.contains(it.id())).toList(), kept);
    }

    /// Returns the deployments that activated the live version and the previously live version.
    private static List<Deployment> lastActivations(List<Deployment> newestFirst) {
        Set<Integer> seen = new HashSet<>();
        return newestFirst.stream()
                .filter(it -> it.activates() && it.succeeded() && seen.add(it.version()))
                .limit(2)
                .toList();
    }

    /// Returns the version that a session of this release runs.
    public SessionVersion versionOf(String release, String sessionName) {
        // Identical uploads can share a release.
        List<AppVersion> candidates = built().filter(
                        version -> version.release().map(Release::name).equals(Optional.of(release)))
                .toList();
        Optional<AppVersion> current = candidates.stream()
                .filter(version -> version.previewName().equals(sessionName))
                .findFirst()
                .or(() -> live().filter(candidates::contains));
        Optional<Integer> number =
                current.or(() -> candidates.stream().findFirst()).map(AppVersion::number);
        return current.isPresent() ? new SessionVersion(number, SessionVersion.Status.CURRENT) : comparedToLive(number);
    }

    /// @param number the number of a session's version, or empty if the version is no longer kept
    public SessionVersion comparedToLive(Optional<Integer> number) {
        if (live().isEmpty() || live().map(AppVersion::number).equals(number))
            return new SessionVersion(number, SessionVersion.Status.CURRENT);
        return new SessionVersion(
                number,
                number.orElse(0) > live().get().number()
                        ? SessionVersion.Status.WITHDRAWN
                        : SessionVersion.Status.SUPERSEDED);
    }
}
