package org.carrel.feature.courses.assignments;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.CollectedWork;
import org.carrel.server.ClusterServices;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;

/// Connects assignments to a running node. `AssignmentResources` records what the staff requests, and
/// `AssignmentScheduler` then runs `Handouts` and `WorkCollector`.
public final class Assignments {
    private Assignments() {}

    /// Does nothing in a build without access to users' files.
    public static void start(NodeContext node, RunningNode running, AssignmentStore store, CourseRosters rosters) {
        Optional<AccountFiles> files = node.extensions.find(AccountFiles.class);
        if (files.isEmpty()) return;
        store.trackHolders();
        node.extensions.provide(CollectedWork.class, store::archiveHolders);
        NodeName local = node.settings.node().name();
        ClusterServices cluster = running.cluster();
        Handouts handouts = new Handouts(store, rosters, files.get(), node.time);
        WorkCollector collector = new WorkCollector(store, rosters, files.get(), node.time, node.audit);
        running.web()
                .addRoutes(new AssignmentResources(store, rosters, handouts, collector, local, node.time, node.audit)
                        .routes());
        node.closer
                .add(new AssignmentScheduler(
                        store,
                        List.of(handouts, collector),
                        local,
                        name -> cluster.gateways().reachable().contains(name),
                        Executors.newVirtualThreadPerTaskExecutor()))
                .start();
    }
}
