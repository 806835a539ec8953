package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether this node takes new sessions.
final class NodeDrain {
    private static final Logger log = LoggerFactory.getLogger(NodeDrain.class);
    private static final Duration LOOK = Duration.ofMillis(200);

    private final AgentParts agentParts;
    private final ViewBoard board;
    private final Authority authority;

    NodeDrain(AgentParts agentParts, ViewBoard board, Authority authority) {
        this.agentParts = agentParts;
        this.board = board;
        this.authority = authority;
    }

    /// The first step of a node, which takes none where it took none before.
    static NodeState.Step asBefore(AgentParts agentParts, NodeState.Step start, Instant now) {
        if (!agentParts.journal().isDrained()) return start;
        log.warn(
                "this node is still drained after the restart and accepts no new"
                        + " sessions node={} next=\"undrain the node to allow new sessions\"",
                agentParts.settings().node());
        NodeState.Step drained = start.next().on(new NodeEvent.Drain(true), now);
        List<NodeEffect> effects = new ArrayList<>(start.effects());
        effects.addAll(drained.effects());
        return new NodeState.Step(drained.next(), drained.answer(), effects);
    }

    /// Kept over restarts. One at a time, so that what is written is what was decided last.
    synchronized void set(boolean on) throws InterruptedException {
        try {
            agentParts.journal().drained(on);
        } catch (IOException e) {
            log.error(
                    "could not save this node's drain state; the change will be"
                            + " lost when Carrel restarts node={} draining={} cause={}",
                    agentParts.settings().node(),
                    on,
                    e.toString());
        }
        authority.ask(new NodeEvent.Drain(on));
        log.info(
                "changed this node's drain state node={} draining={}",
                agentParts.settings().node(),
                on);
    }

    /// See `Agent.takeNoMore`.
    void takeNoMore() throws InterruptedException {
        authority.ask(new NodeEvent.Drain(true));
    }

    /// See `Agent.stopAll`.
    int stopAll(End because, Duration patience) throws InterruptedException {
        takeNoMore();
        long deadline = System.nanoTime() + patience.toNanos();
        try (Feed<View> views = board.follow()) {
            for (Session session : board.current().sessions().values())
                if (session.state().isLive()) authority.ask(new NodeEvent.Stop(session.id(), because));
            while (live() > 0 && System.nanoTime() < deadline) views.next(LOOK);
        }
        return live();
    }

    /// sessions
    int live() {
        return (int) board.current().sessions().values().stream()
                .filter(session -> session.state().isLive())
                .count();
    }
}
