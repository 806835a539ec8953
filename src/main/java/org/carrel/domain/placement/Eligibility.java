package org.carrel.domain.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.text.Message;

/// Decides whether a node is eligible to run a session. Free capacity is not checked, because only the node itself has
/// current figures.
public final class Eligibility {
    private Eligibility() {}

    /// Returns why the node cannot run the session, for example "is being drained". Returns empty if the node is
    /// eligible.
    public static Optional<Message> of(KnownNode knownNode, PlacementRequest placementRequest) {
        if (placementRequest
                .chosen()
                .filter(node -> !node.equals(knownNode.name()))
                .isPresent()) return Optional.of(Message.of("server.not-selected", "is not the selected server"));
        if (placementRequest.home() instanceof HomeLocation.Local(var home, var _)
                && home.filter(node -> !node.equals(knownNode.name())).isPresent())
            return Optional.of(Message.of(
                    "server.lacks-home", "does not have the home directory of {user}", placementRequest.homeOwner()));
        if (!knownNode.isUp()) return Optional.of(Message.of("server.unreachable", "is not responding"));
        if (knownNode.draining()) return Optional.of(Message.of("server.draining", "is being drained"));
        if (!knownNode.mayHaveEngine(placementRequest.engine()))
            return Optional.of(Message.of("engine.different", "uses a different engine"));
        if (!knownNode.apps().contains(placementRequest.key().app()))
            return Optional.of(Message.of(
                    "server.lacks-app",
                    "does not have {app}",
                    placementRequest.key().app()));
        for (Map.Entry<String, String> label : new TreeMap<>(placementRequest.labels()).entrySet())
            if (!label.getValue().equals(knownNode.labels().get(label.getKey())))
                return Optional.of(Message.of(
                        "server.lacks-label",
                        "does not have the label {label}={value}",
                        label.getKey(),
                        label.getValue()));
        if (!knownNode.load().fitsWhenEmpty(placementRequest.demand(), placementRequest.guarantees()))
            return Optional.of(Message.of("server.too-small", "is too small for this app"));
        return Optional.empty();
    }

    /// Returns whether the node is ineligible only because it is not known to have the app.
    public static boolean lacksOnlyApp(KnownNode node, PlacementRequest placementRequest) {
        AppId app = placementRequest.key().app();
        KnownNode withApp = new KnownNode(
                node.name(),
                node.reach(),
                node.since(),
                node.draining(),
                Set.of(app),
                node.labels(),
                node.load(),
                node.keys());
        return !node.apps().contains(app) && of(withApp, placementRequest).isEmpty();
    }

    /// Returns a message if no node has the engine that an app needs.
    /// @param engine the app's engine, or empty for an app that needs a node without an engine
    public static Optional<Message> missingEngine(KnownNodes knownNodes, Optional<String> engine) {
        List<KnownNode> agents =
                knownNodes.members().stream().filter(KnownNode::runsSessions).toList();
        if (agents.isEmpty() || agents.stream().anyMatch(node -> node.mayHaveEngine(engine))) return Optional.empty();
        return Optional.of(engine.map(name -> Message.of(
                        "engine.no-server",
                        "no server is available for the engine {engine}; ask an administrator",
                        name))
                .orElse(Message.of(
                        "engine.no-local-server",
                        "no server is available for apps without an engine; ask an administrator")));
    }

    /// Explains why no node is eligible.
    /// @return a sentence that names at most three nodes and says what to do next
    public static Message explainNoEligibleNode(KnownNodes knownNodes, PlacementRequest placementRequest) {
        Optional<Message> missing = missingEngine(knownNodes, placementRequest.engine());
        if (missing.isPresent()) return missing.get();
        // The nodes with the app's engine come first, because only a few nodes are named.
        List<Message> reasons = knownNodes.members().stream()
                .sorted(Comparator.comparing(knownNode -> !knownNode.mayHaveEngine(placementRequest.engine())))
                .flatMap(knownNode -> of(knownNode, placementRequest)
                        .map(reason -> Message.of("server.reason", "{node} {why}", knownNode.name(), reason))
                        .stream())
                .toList();
        Stream<Message> more = reasons.size() > 3
                ? Stream.of(Message.of("server.more", "and {count} more", reasons.size() - 3))
                : Stream.empty();
        Message shown = Stream.concat(reasons.stream().limit(3), more)
                .reduce((first, next) -> Message.of("text.list", "{first}, {next}", first, next))
                .orElse(Message.of("server.none", "no servers were found"));
        return Message.of(
                "start.no-server",
                "no server can run {app} right now: {machines}; check the servers, or try again later",
                placementRequest.key().app(),
                shown);
    }
}
