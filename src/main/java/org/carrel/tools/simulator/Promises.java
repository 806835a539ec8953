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

/// The two promises on which it rests that no key is begun twice. They hold whatever the network does and whoever is
/// silent, so they are watched also where "one session of a key in the cluster" can't be asked for.
///
/// * A node that has answered a look of some turn begins nothing of an earlier turn of that key.
/// * Who has no answer to a reservation begins nothing elsewhere, unless the user says so.
final class Promises {
    private record Promise(SimulatedAgent by, long epoch, SessionKey key) {}

    private record Refusal(SimulatedAgent by, FencingToken token) {}

    private final World world;
    private final Map<Promise, FencingToken> latest = new HashMap<>();
    private final Map<FencingToken, String> askers = new HashMap<>();
    private final Map<FencingToken, Long> sentAt = new HashMap<>();
    private final Map<SessionId, FencingToken> begunIn = new HashMap<>();
    private final Set<Refusal> refused = new HashSet<>();

    Promises(World world) {
        this.world = world;
    }

    void sent(Click click, PlacementCall call) {
        if (!(call instanceof PlacementCall.Reserve reserve)) return;
        askers.put(reserve.token(), click.asker);
        sentAt.putIfAbsent(reserve.token(), world.agenda.now());
    }

    /// Whether this click sends the reservations of this turn. The same request may be heard by two gateways.
    boolean isReservedBy(Click click, FencingToken token) {
        return click.asker.equals(askers.get(token));
    }

    /// How long ago the first reservation of this turn was sent: longer than the network needs, when its node stood
    /// still.
    long underWay(FencingToken token) {
        return world.agenda.now() - sentAt.getOrDefault(token, world.agenda.now());
    }

    void looked(SimulatedAgent agent, NodeEvent.Ask ask, NodeAnswer answer) {
        if (answer instanceof NodeAnswer.Report)
            latest.merge(
                    new Promise(agent, agent.host.epoch, ask.key()),
                    ask.token(),
                    (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    void refused(SimulatedAgent agent, PlacementCall.Reserve reserve) {
        refused.add(new Refusal(agent, reserve.token()));
    }

    void begun(SimulatedAgent agent, PlacementCall.Reserve reserve, Session session) {
        FencingToken token = reserve.token();
        FencingToken promised = latest.getOrDefault(new Promise(agent, agent.host.epoch, reserve.key()), token);
        if (promised.compareTo(token) > 0)
            Invariants.fail(
                    "P7",
                    reserve.key() + " was started on node " + agent.host.name + " with the outdated fencing token "
                            + token + ", although the node had already seen the newer token " + promised);
        begunIn.put(session.id(), token);
        // a copy of a reservation that was refused can still come and find room; its asker takes it back
        boolean isCopy = refused.contains(new Refusal(agent, token));
        if (isCopy || world.users.elsewhere.containsKey(reserve.key())) return;
        for (SimulatedAgent other : world.agents) if (other != agent) notUnanswered(agent, other, reserve);
    }

    private void notUnanswered(SimulatedAgent agent, SimulatedAgent other, PlacementCall.Reserve reserve) {
        for (Session live : other.state().sessions()) {
            FencingToken token = begunIn.get(live.id());
            if (token == null
                    || !live.key().equals(reserve.key())
                    || !live.state().isLive()) continue;
            boolean isSameAsker = askers.containsKey(token) && askers.get(token).equals(askers.get(reserve.token()));
            if (isSameAsker && !refused.contains(new Refusal(other, token)))
                Invariants.fail(
                        "P7",
                        reserve.key() + " was started on node " + agent.host.name
                                + ", although the same request already had a reservation on node " + other.host.name
                                + " for session " + live.id());
        }
    }
}
