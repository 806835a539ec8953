package org.carrel.feature.courses.assignments;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.carrel.base.AlertSource;
import org.carrel.base.audit.Audit;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.CollectedWork;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.web.rest.Route;

/// Connects assignments to a running node. The `routes` record what the staff requests, and `AssignmentScheduler` then
/// runs the `tasks`.
public final class Assignments {
    final List<Route> routes = new ArrayList<>();
    final List<AssignmentScheduler.Task> tasks;

    /// @param apps returns the apps of a course
    Assignments(
            CourseStorage storage,
            Function<String, List<App>> apps,
            ActiveUsers active,
            NodeName node,
            BooleanSupplier mayLackRecords,
            BooleanSupplier isOutOfContact,
            InstantSource time,
            Audit audit) {
        var sync = new CourseFileSync(storage, time);
        var baselines = new BaselineReader(storage);
        var deliveries = new ParallelDeliveries(active);
        var handouts = new Handouts(storage, deliveries, mayLackRecords, isOutOfContact, time);
        var supplements = new Supplements(storage, handouts, new Corrections(storage, baselines), deliveries, time);
        tasks = List.of(handouts, supplements, new WorkCollector(storage, sync, baselines, active, time, audit), sync);

        var requests = new AssignmentRequests(storage.store(), storage.rosters(), node, time, audit);
        var guard = new DisclosureGuard(storage, new PersonalFiles(storage, baselines));
        var folders = new StaffFolders(storage, sync, baselines, guard, time);
        var mapper = new AssignmentMapper(storage, handouts, supplements, apps, active, time);
        routes.addAll(new AssignmentResources(requests, storage.store(), storage, folders, mapper, time).routes());
        routes.addAll(new StudentResources(requests, storage, baselines, mapper).routes());
        routes.addAll(new SupplementResources(requests, folders).routes());
        routes.addAll(new DeadlineResources(requests, mapper).routes());
    }

    /// Does nothing in a build without access to users' files.
    public static void start(
            NodeContext node,
            RunningNode running,
            AssignmentStore store,
            CourseRosters rosters,
            Function<String, List<App>> apps) {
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
        node.extensions.provide(CollectedWork.class, () -> storage.soleHolders(node.time.instant()));
        node.extensions.provide(AlertSource.class, new AssignmentAlerts(storage, node.time));
        StorageEraser eraser = home -> {
            for (StorageEraser provided : node.extensions.all(StorageEraser.class)) provided.eraseFormerCopies(home);
        };
        running.web().addRoutes(new CourseFileResources(storage, eraser, node.audit).routes());
        NodeName local = node.settings.node().name();
        var returns = new GatewayReturns(
                () -> GatewayReturns.Contacts.of(running.cluster().gateways(), node.store), node.time);
        ActiveUsers active = ActiveUsers.of(running.cluster().views);
        var assignments = new Assignments(
                storage, apps, active, local, returns::mayLackRecords, returns::isOutOfContact, node.time, node.audit);
        running.web().addRoutes(assignments.routes);
        node.closer
                .add(new AssignmentScheduler(
                        store,
                        assignments.tasks,
                        local,
                        running.cluster().gateways()::reachable,
                        Executors.newVirtualThreadPerTaskExecutor()))
                .start(running.awaitSharedState());
    }
}
