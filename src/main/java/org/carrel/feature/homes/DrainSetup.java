package org.carrel.feature.homes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeMobility;
import org.carrel.feature.homes.service.DrainService;
import org.carrel.feature.homes.service.EvacuationMoves;
import org.carrel.feature.homes.service.LocalDrainService;
import org.carrel.feature.homes.service.LocalHomes;
import org.carrel.feature.homes.service.LocalReplicaService;
import org.carrel.feature.homes.service.RemainingCopies;
import org.carrel.feature.homes.service.WaitingUsers;
import org.carrel.feature.homes.web.DrainResources;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.agent.Agent;

/// Connects the evacuation to the node's drain state and to the REST API.
final class DrainSetup {
    private DrainSetup() {}

    static void startShared(NodeContext node, RunningNode running) {
        start(node, node.closer, running, Optional.empty());
    }

    static void startLocal(
            NodeContext node,
            Closer closer,
            RunningNode running,
            LocalHomes homes,
            Optional<LocalReplicaService> replicas) {
        Views views = running.cluster().views;
        Nodes nodes = running.cluster().nodes.withoutWaiting();
        HomeMobility mobility = node.extensions.require(HomeMobility.class);
        EvacuationMoves moves =
                new EvacuationMoves(homes, owner -> neededLabels(node.apps.catalog(), owner), views, nodes, node.time);
        RemainingCopies copies = new RemainingCopies(homes, replicas, node.apps.processLauncher.copies(), views, nodes);
        WaitingUsers users = new WaitingUsers(
                homes,
                () -> mobility.reasonNotToMove()
                        .map(Message::text)
                        .or(() -> node.apps.processLauncher.replicas().transferProblem()),
                owner -> node.settings.sessions().accounts().accountOf(owner).isPresent(),
                views);
        start(node, closer, running, Optional.of(new LocalDrainService.Storage(moves, copies, users)));
    }

    private static void start(
            NodeContext node, Closer closer, RunningNode running, Optional<LocalDrainService.Storage> storage) {
        Agent agent = running.sessions().agent;
        Views views = running.cluster().views;
        Optional<AttachedHomes> folders = node.extensions.find(AttachedHomes.class);
        LocalDrainService.Parts parts = new LocalDrainService.Parts(
                node.settings.node().name(),
                StateDirectory.HOME.in(node.settings).resolve("evacuation"),
                // The cluster's view may show the agent's new state only a moment later.
                () -> agent.current().nodes().stream().anyMatch(NodeFacts::draining),
                () -> folders.map(AttachedHomes::foldersHere).orElse(List.of()),
                views,
                node.time);
        LocalDrainService service = closer.add(new LocalDrainService(parts, storage));
        agent.onUndrain(service::end);
        service.start();
        node.extensions.provide(DrainService.class, service);
        running.web()
                .addRoutes(new DrainResources(views, running.cluster().nodes, service::outlookOf, node.audit).routes());
    }

    /// An app's storage never moves because of labels, so it must go to a node on which the app can run.
    private static Map<String, String> neededLabels(AppCatalog catalog, Owner owner) {
        Map<String, String> labels = new HashMap<>();
        if (owner.is(Owner.Role.STORAGE))
            catalog.ids().stream()
                    .flatMap(id -> catalog.definition(id).stream())
                    .filter(app -> app.storage().equals(Optional.of(owner)))
                    .forEach(app -> labels.putAll(app.needs()));
        return labels;
    }
}
