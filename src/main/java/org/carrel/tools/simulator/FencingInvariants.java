package org.carrel.tools.simulator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// Checks the two guarantees that prevent duplicate sessions:
///
/// - Each query about a session key carries a fencing token. After a node has answered the query, the node never starts
///   a session for that key under an older token.
/// - While one node has not answered a request's reservation, the request starts no session on a second node. Only the
///   user can override this rule.
///
/// The guarantees hold under all network faults. They are therefore also checked during outages, when the check for one
/// session per key in the cluster is suspended.
final class FencingInvariants {
    private record Promise(SimulatedAgent by, long epoch, SessionKey key) {}

    private record Refusal(SimulatedAgent by, FencingToken token) {}

    private final ClusterSimulation world;
    private final Map<Promise, FencingToken> latest = new HashMap<>();
    private final Map<FencingToken, String> placementIds = new HashMap<>();
    private final Map<FencingToken, Long> sentAt = new HashMap<>();
    private final Map<SessionId, FencingToken> startedWith = new HashMap<>();
    private final Set<Refusal> refused = new HashSet<>();

    FencingInvariants(ClusterSimulation world) {
        this.world = world;
    }

    void sent(SimulatedStartRequest click, PlacementCall call) {
        if (!(call instanceof PlacementCall.Reserve reserve)) return;
        placementIds.put(reserve.token(), click.placementId);
        sentAt.putIfAbsent(reserve.token(), world.scheduler.now());
    }

    /// Returns whether `click` sent the reservations that carry `token`. Compares placement IDs instead of request
    /// IDs, because two gateways may receive the same request.
    boolean isReservedBy(SimulatedStartRequest click, FencingToken token) {
        return click.placementId.equals(placementIds.get(token));
    }

    /// Returns the time since the first reservation with this token was sent. If the receiving node was paused,
    /// this time exceeds the network delay.
    long timeInFlight(FencingToken token) {
        return world.scheduler.now() - sentAt.getOrDefault(token, world.scheduler.now());
    }

    void onQueried(SimulatedAgent agent, NodeEvent.Query ask, NodeAnswer answer) {
        if (answer instanceof NodeAnswer.Report)
            latest.merge(
                    new Promise(agent, agent.host.epoch, ask.key()),
                    ask.token(),
                    (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    void refused(SimulatedAgent agent, PlacementCall.Reserve reserve) {
        refused.add(new Refusal(agent, reserve.token()));
    }

    void onStarted(SimulatedAgent agent, PlacementCall.Reserve reserve, Session session) {
        FencingToken token = reserve.token();
        FencingToken promised = latest.getOrDefault(new Promise(agent, agent.host.epoch, reserve.key()), token);
        if (promised.compareTo(token) > 0)
            ClusterInvariants.fail(
                    "P7",
                    reserve.key() + " was started on node " + agent.host.name + " with the outdated fencing token "
                            + token + ", although the node had already seen the newer token " + promised);
        startedWith.put(session.id(), token);
        // A duplicate of a refused reservation may arrive later and succeed. The requester then withdraws it.
        boolean isDuplicate = refused.contains(new Refusal(agent, token));
        if (isDuplicate || world.users.elsewhere.containsKey(reserve.key())) return;
        for (SimulatedAgent other : world.agents)
            if (other != agent) checkNoUnansweredReservation(agent, other, reserve);
    }

    private void checkNoUnansweredReservation(
            SimulatedAgent agent, SimulatedAgent other, PlacementCall.Reserve reserve) {
        for (Session live : other.state().sessions()) {
            FencingToken token = startedWith.get(live.id());
            if (token == null
                    || !live.key().equals(reserve.key())
                    || !live.state().isLive()) continue;
            boolean isSameAsker = placementIds.containsKey(token)
                    && placementIds.get(token).equals(placementIds.get(reserve.token()));
            if (isSameAsker && !refused.contains(new Refusal(other, token)))
                ClusterInvariants.fail(
                        "P7",
                        reserve.key() + " was started on node " + agent.host.name
                                + ", although the same request already had a reservation on node " + other.host.name
                                + " for session " + live.id());
        }
    }
}
