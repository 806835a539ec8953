package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;

/// Keeps all built app versions on this node, so that every release survives the loss of any node. Also unpacks the
/// versions that users are likely to start. A node with an engine downloads nothing.
public final class PublishedReleases implements ContentUser, AlertSource {
    private static final AlertType APP_UNAVAILABLE = AlertType.warning(
                    "source.app-unavailable",
                    "the published app {app} cannot run on this node: {cause}",
                    "the app still runs on nodes that meet its requirements; this node retries automatically")
            .per("app")
            .clusterWide();

    private final Parts parts;
    private volatile Map<AppId, String> unavailableApps = Map.of();

    public record Parts(
            PublishedAppStore store,
            ReleaseFiles files,
            ReleaseInstaller installer,
            PublishPeers others,
            boolean runsSessions) {}

    public PublishedReleases(Parts parts) {
        this.parts = parts;
    }

    public void addTo(SharedContent archives) {
        parts.store().onChange(archives.add("published-releases", RetryPace.STEADY, this));
    }

    private List<AppVersion> built() {
        return parts.store().all().stream()
                .flatMap(app -> app.history().built())
                .toList();
    }

    List<Release> releases() {
        return built().stream().map(it -> it.release().orElseThrow()).toList();
    }

    @Override
    public Set<Digest> needed() throws IOException {
        Set<Digest> needed = parts.files().archivesOf(releases());
        built().forEach(version -> needed.add(version.bundle()));
        return needed;
    }

    @Override
    public List<Digest> wanted() {
        if (parts.others().hasLocalEngine()) return List.of();
        List<Digest> wanted = new ArrayList<>();
        for (AppVersion version : built()) {
            wanted.addAll(parts.installer().wantedFor(version.release().orElseThrow()));
            // A scheduled run needs the sources, even after the loss of the node that built the version.
            if (version.requirements().canRunAgain()) wanted.add(version.bundle());
        }
        return wanted;
    }

    @Override
    public boolean install() throws InterruptedException {
        if (parts.others().hasLocalEngine()) return true;
        Map<AppId, String> found = new HashMap<>();
        boolean isComplete = true;
        for (PublishedApp app : parts.store().all()) {
            VersionHistory history = app.history();
            List<AppVersion> likely = Stream.of(
                            history.live(),
                            history.previousLive(),
                            history.built().findFirst())
                    .flatMap(Optional::stream)
                    .toList();
            for (AppVersion version : history.built().toList()) {
                boolean unpacked = parts.runsSessions() && likely.contains(version);
                Optional<String> problem =
                        parts.installer().installIfStored(version.release().orElseThrow(), unpacked);
                isComplete &= problem.isEmpty();
                if (history.live().equals(Optional.of(version))) problem.ifPresent(it -> found.put(app.app(), it));
            }
        }
        unavailableApps = Map.copyOf(found);
        return isComplete;
    }

    @Override
    public List<Alert> activeAlerts() {
        return new TreeMap<>(unavailableApps)
                .entrySet().stream()
                        .limit(MAX_ALERTS)
                        .map(it -> APP_UNAVAILABLE.with("app", it.getKey(), "cause", it.getValue()))
                        .toList();
    }
}
