package org.carrel.feature.courses.assignments;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.carrel.base.AlertSource;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.CollectedWork;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;

/// Connects assignments to a running node. `AssignmentResources` records what the staff requests, and
/// `AssignmentScheduler` then runs `Handouts`, `WorkCollector` and `CourseFileSync`.
public final class Assignments {
    private Assignments() {}

    /// Does nothing in a build without access to users' files.
    public static void start(NodeContext node, RunningNode running, AssignmentStore store, CourseRosters rosters) {
        Optional<AccountFiles> files = node.extensions.find(AccountFiles.class);
        if (files.isEmpty()) return;
        // The homes feature may start later than this one.
        Failovers failovers =
                (owner, home) -> node.extensions.require(Failovers.class).unreturned(owner, home);
        CourseStorage storage = new CourseStorage(
                store,
                rosters,
                new HomeInspector(
                        files.get(), node.users.registry, node.extensions.require(HomeLocator.class), failovers));
        CourseFileSync sync = new CourseFileSync(storage, node.time);
        node.extensions.provide(CollectedWork.class, () -> storage.soleHolders(node.time.instant()));
        node.extensions.provide(AlertSource.class, new AssignmentAlerts(storage, node.time));
        StorageEraser eraser = home -> {
            for (StorageEraser provided : node.extensions.all(StorageEraser.class)) provided.eraseFormerCopies(home);
        };
        running.web().addRoutes(new CourseFileResources(storage, eraser, node.audit).routes());
        NodeName local = node.settings.node().name();
        Handouts handouts = new Handouts(storage, sync, node.time);
        WorkCollector collector = new WorkCollector(storage, sync, node.time, node.audit);
        running.web()
                .addRoutes(new AssignmentResources(store, rosters, handouts, storage, local, node.time, node.audit)
                        .routes());
        node.closer
                .add(new AssignmentScheduler(
                        store,
                        List.of(handouts, collector, sync),
                        local,
                        running.cluster().gateways()::reachable,
                        Executors.newVirtualThreadPerTaskExecutor()))
                .start(running.awaitSharedState());
    }
}
