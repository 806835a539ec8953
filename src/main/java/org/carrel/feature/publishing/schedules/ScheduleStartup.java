package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.cluster.content.SharedContent;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunListener;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.BuildNodes;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;

/// Sets up schedules on one node.
public final class ScheduleStartup {
    private final NodeContext node;
    private final Schedules schedules;

    /// Opens the records, which must happen before replication starts.
    public ScheduleStartup(NodeContext node, PublishedAppStore apps, RunStore runs) throws IOException {
        this.node = node;
        apps.attach(runs.records());
        schedules = new Schedules(
                ScheduleStore.open(node.store, apps),
                runs,
                apps::find,
                node.users::canSignIn,
                node.settings.of(ScheduleLimits.SECTION),
                InstantSource.system());
    }

    /// Returns the time zone of an app's schedule.
    public Optional<String> zoneOf(String guid) {
        return schedules.of(guid).map(Recurrence::zone);
    }

    public void start(RunningNode running, Publishing publishing, BuildNodes builders, SharedContent archives) {
        RunCluster cluster = new ConnectedCluster(
                running.cluster().gateways(), running.cluster().nodes, builders, archives, node.settings.portal());
        running.web().addRoutes(new ScheduleResources(publishing, schedules, cluster).routes());
        if (!running.cluster().isGateway()) return;
        Scheduler scheduler = new Scheduler(
                schedules,
                guid -> new RunCoordinator(guid, schedules, cluster, this::notifyListeners, node.time),
                running.awaitSharedState());
        node.closer.add(scheduler).start();
    }

    private void notifyListeners(PublishedApp app, Run run) throws InterruptedException {
        for (RunListener listener : node.extensions.all(RunListener.class)) listener.finished(app, run);
    }
}
