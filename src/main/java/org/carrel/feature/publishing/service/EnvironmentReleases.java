package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.publishing.model.Release;

/// Keeps the packages and build logs of environments on this node. A node with an engine downloads nothing.
public final class EnvironmentReleases implements ContentUser, AlertSource {
    private static final AlertType UNAVAILABLE = AlertType.warning(
                    "source.environment-unavailable",
                    "an app's environment cannot be used on this node: {cause}",
                    "the app still runs on nodes that meet its requirements; this node retries automatically")
            .clusterWide();

    private final EnvironmentBuilder.Parts parts;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<Release> releases = Set.of();
    private volatile Set<Digest> logs = Set.of();
    private volatile List<String> problems = List.of();

    EnvironmentReleases(EnvironmentBuilder.Parts parts) {
        this.parts = parts;
    }

    public void addTo(SharedContent archives) {
        listeners.add(archives.add("environments", RetryPace.STEADY, this));
        if (!parts.others().hasLocalEngine())
            listeners.add(archives.add("environment-logs", RetryPace.SLOWING, () -> logs));
        listeners.forEach(Runnable::run);
    }

    void retain(Set<Release> nextReleases, Set<Digest> nextLogs) {
        releases = nextReleases;
        logs = nextLogs;
        listeners.forEach(Runnable::run);
    }

    Set<Release> releases() {
        return releases;
    }

    @Override
    public Set<Digest> needed() throws IOException {
        Set<Digest> needed = parts.files().archivesOf(releases);
        needed.addAll(logs);
        return needed;
    }

    @Override
    public List<Digest> wanted() {
        if (parts.others().hasLocalEngine()) return List.of();
        return releases.stream()
                .flatMap(it -> parts.installer().wantedFor(it).stream())
                .toList();
    }

    @Override
    public boolean install() throws InterruptedException {
        if (parts.others().hasLocalEngine()) return true;
        Set<String> found = new TreeSet<>();
        for (Release release : releases)
            parts.installer().installIfStored(release, parts.builds()).ifPresent(found::add);
        problems = List.copyOf(found);
        return found.isEmpty();
    }

    @Override
    public List<Alert> activeAlerts() {
        return problems.stream()
                .limit(MAX_ALERTS)
                .map(it -> UNAVAILABLE.with("cause", it))
                .toList();
    }
}
