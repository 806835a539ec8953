package org.carrel.domain.publish;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;

/// The versions of a published app, and what was done with them. Which one is live is written nowhere: it follows from
/// the deployments, so no order in which nodes hear of them makes a failed one live.
/// @param versions    the newest first
/// @param deployments likewise
/// @param uploaders   of all versions, also of those that are gone
public record VersionHistory(List<AppVersion> versions, List<Deployment> deployments, Set<UserId> uploaders) {
    public static final VersionHistory NONE = new VersionHistory(List.of(), List.of(), Set.of());
    /// The newest that were built stay, beside the live one and the one before it; and as many that weren't.
    public static final int VERSIONS_KEPT = 10;

    static final int DEPLOYMENTS_KEPT = 30;

    public VersionHistory {
        versions = List.copyOf(versions);
        deployments = List.copyOf(deployments);
        uploaders = Set.copyOf(uploaders);
    }

    public Optional<AppVersion> version(int id) {
        return versions.stream().filter(it -> it.id() == id).findFirst();
    }

    public Optional<Deployment> deployment(String id) {
        return deployments.stream().filter(it -> it.id().equals(id)).findFirst();
    }

    /// the newest first
    public Stream<AppVersion> built() {
        return versions.stream().filter(it -> it.release().isPresent());
    }

    /// What new sessions begin with.
    public Optional<AppVersion> live() {
        return lastActivations(deployments).stream().findFirst().flatMap(it -> version(it.version()));
    }

    /// What was live before.
    public Optional<AppVersion> former() {
        return lastActivations(deployments).stream().skip(1).findFirst().flatMap(it -> version(it.version()));
    }

    public int nextNumber() {
        return versions.stream().mapToInt(AppVersion::number).max().orElse(0) + 1;
    }

    /// For the next deployment, also where this machine's clock is behind.
    public Instant nextTime(Instant now) {
        return deployments.isEmpty() || deployments.getFirst().at().isBefore(now)
                ? now
                : deployments.getFirst().at().plusMillis(1);
    }

    public VersionHistory with(AppVersion version) {
        return merged(new VersionHistory(List.of(version), List.of(), Set.of(version.by())));
    }

    public VersionHistory with(Deployment deployment) {
        return merged(new VersionHistory(List.of(), List.of(deployment), Set.of()));
    }

    /// @param release what it has made, where it succeeded
    public VersionHistory ended(Deployment deployment, Deployment.Outcome outcome, Optional<Release> release) {
        List<AppVersion> built =
                release.flatMap(made -> version(deployment.version()).map(it -> it.built(made))).stream()
                        .toList();
        return merged(new VersionHistory(built, List.of(deployment.merged(outcome)), Set.of()));
    }

    VersionHistory merged(VersionHistory other) {
        List<Deployment> done = Stream.concat(deployments.stream(), other.deployments.stream())
                .collect(Collectors.toMap(Deployment::id, it -> it, (one, two) -> one.merged(two.outcome())))
                .values()
                .stream()
                .sorted(Comparator.comparing(Deployment::at)
                        .thenComparing(Deployment::id)
                        .reversed())
                .toList();
        List<AppVersion> all = Stream.concat(versions.stream(), other.versions.stream())
                .collect(Collectors.toMap(AppVersion::id, it -> it, AppVersion::merged))
                .values()
                .stream()
                .sorted(Comparator.comparingInt(AppVersion::number)
                        .thenComparingInt(AppVersion::id)
                        .reversed())
                .toList();
        return pruned(
                numbered(all),
                done,
                Stream.concat(uploaders.stream(), other.uploaders.stream()).collect(Collectors.toSet()));
    }

    /// Of two that gateways took at once, and gave one number, one gets the next. Numbers only rise, so nodes come to
    /// agree.
    private static List<AppVersion> numbered(List<AppVersion> newestFirst) {
        List<AppVersion> oldestFirst = new ArrayList<>();
        for (AppVersion version : newestFirst.reversed())
            oldestFirst.add(
                    oldestFirst.isEmpty()
                            ? version
                            : version.numberedAtLeast(oldestFirst.getLast().number() + 1));
        return oldestFirst.reversed();
    }

    private static VersionHistory pruned(
            List<AppVersion> versions, List<Deployment> deployments, Set<UserId> uploaders) {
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
                versions.stream().filter(it -> needed.contains(it.id())).toList(), kept, uploaders);
    }

    /// Of the live version and of the one before it.
    private static List<Deployment> lastActivations(List<Deployment> newestFirst) {
        Set<Integer> seen = new HashSet<>();
        return newestFirst.stream()
                .filter(it -> it.activates() && it.succeeded() && seen.add(it.version()))
                .limit(2)
                .toList();
    }
}
