package org.carrel.domain.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeAnswer.Report;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;

/// Evaluates the nodes' responses to one round of placement queries.
final class CapacitySurvey {
    private CapacitySurvey() {}

    /// A session that already exists for the requested session key, and the node that runs it.
    record ExistingSession(NodeName node, Session session) {
        boolean isReady() {
            return session.state() instanceof SessionState.Ready;
        }
    }

    /// A node with enough free capacity.
    /// @param epoch the node's epoch
    /// @param warm whether a warm session of the app is ready on the node
    record AvailableNode(NodeName node, long epoch, boolean warm) {}

    /// Returns the existing session that the nodes reported, if any. After a network partition there can be
    /// several. A ready session is then preferred.
    static Optional<ExistingSession> holder(Map<NodeName, Report> reports) {
        return reports.entrySet().stream()
                .flatMap(
                        entry -> entry
                                .getValue()
                                .existingSession()
                                .map(session -> new ExistingSession(entry.getKey(), session))
                                .stream())
                .min(Comparator.comparing((ExistingSession held) -> !held.isReady())
                        .thenComparing(held -> held.node().value()));
    }

    /// Returns the nodes that did not respond and may already run the requested session.
    ///
    /// A competing request may have started the session without the lock server's knowledge. If that cannot be
    /// ruled out, all unresponsive nodes are returned. Ruling it out requires responses from a majority of the
    /// nodes that are considered up. Any two majorities share a node, and that node reports the conflict.
    /// @param unconfirmed the nodes on which a reservation may be in progress
    static List<NodeName> unresponsiveHolders(
            PlacementState.Phase.Querying querying,
            KnownNodes knownNodes,
            PlacementRequest placementRequest,
            List<NodeName> unconfirmed) {
        boolean doubtful = querying.heldLock().unsettled()
                || querying.reports().values().stream().anyMatch(Report::contested)
                || !hasMajorityResponded(querying, knownNodes);
        List<NodeName> hinted = knownNodes.hintedHolders(placementRequest.key());
        return querying.queried().stream()
                .filter(node -> !querying.reports().containsKey(node))
                .filter(node -> doubtful
                        || querying.heldLock().holder().filter(node::equals).isPresent()
                        || hinted.contains(node)
                        || unconfirmed.contains(node))
                .sorted(Comparator.comparing(NodeName::value))
                .toList();
    }

    private static boolean hasMajorityResponded(PlacementState.Phase.Querying querying, KnownNodes knownNodes) {
        List<NodeName> up = querying.queried().stream().filter(knownNodes::isUp).toList();
        long responded = up.stream().filter(querying.reports()::containsKey).count();
        return up.isEmpty() || 2 * responded > up.size();
    }

    /// Returns the nodes in the batch that have enough capacity, best first.
    static List<AvailableNode> ranked(
            List<NodeName> batch, Map<NodeName, Report> reports, PlacementRequest placementRequest) {
        List<PlacementStrategy.Offer> offers = new ArrayList<>();
        Map<NodeName, AvailableNode> rooms = new LinkedHashMap<>();
        for (NodeName node : batch) {
            Report report = reports.get(node);
            if (report == null
                    || !report.hasRoom()
                    || report.draining()
                    || report.problem().isPresent()) continue;
            offers.add(new PlacementStrategy.Offer(node, report.load()));
            rooms.put(node, new AvailableNode(node, report.epoch(), report.warm()));
        }
        return placementRequest.strategy().ranked(offers, placementRequest::utilizationOf).stream()
                .flatMap(offer -> Optional.ofNullable(rooms.get(offer.node())).stream())
                .toList();
    }

    /// If every candidate node reports that it cannot start the app, returns the first node's reason. Waiting would
    /// not help in that case.
    static Optional<Message> blockingProblem(List<NodeName> candidates, Map<NodeName, Report> reports) {
        List<Message> problems = candidates.stream()
                .flatMap(node -> Optional.ofNullable(reports.get(node)).stream())
                .flatMap(report -> report.problem().stream())
                .toList();
        return problems.isEmpty() || problems.size() < candidates.size()
                ? Optional.empty()
                : Optional.of(problems.getFirst());
    }

    /// Returns the request's best position in the queues of the candidate nodes. Position 1 is served next.
    static int position(List<NodeName> candidates, Map<NodeName, Report> reports) {
        int best = Integer.MAX_VALUE;
        for (NodeName node : candidates) {
            Report report = reports.get(node);
            if (report != null && !report.draining() && report.problem().isEmpty())
                best = Math.min(best, report.waitersAhead());
        }
        return best == Integer.MAX_VALUE ? 1 : best + 1;
    }

    /// Returns whether any eligible node has room for the session in `now` but had none in `before`.
    static boolean roomAppeared(KnownNodes before, KnownNodes now, PlacementRequest placementRequest) {
        return now.candidates(placementRequest).stream()
                .anyMatch(
                        node -> seemsToFit(now, node, placementRequest) && !seemsToFit(before, node, placementRequest));
    }

    private static boolean seemsToFit(KnownNodes knownNodes, NodeName node, PlacementRequest placementRequest) {
        return knownNodes
                .member(node)
                .filter(member -> Eligibility.of(member, placementRequest).isEmpty())
                .filter(member -> placementRequest.fitsIn(member.load()))
                .isPresent();
    }
}
