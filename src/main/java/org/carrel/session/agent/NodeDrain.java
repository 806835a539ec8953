package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Controls whether this node accepts new sessions.
final class NodeDrain {
    private static final Logger log = LoggerFactory.getLogger(NodeDrain.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final AgentContext agentContext;
    private final ViewPublisher viewPublisher;
    private final AgentEventLoop eventLoop;
    private final List<Runnable> undrainListeners = new CopyOnWriteArrayList<>();

    NodeDrain(AgentContext agentContext, ViewPublisher viewPublisher, AgentEventLoop eventLoop) {
        this.agentContext = agentContext;
        this.viewPublisher = viewPublisher;
        this.eventLoop = eventLoop;
    }

    /// Applies the saved drain state to the node's initial state, so that a drained node stays drained after a
    /// restart.
    static NodeState.Step restore(AgentContext agentContext, NodeState.Step start, Instant now) {
        if (!agentContext.journal().isDrained()) return start;
        log.warn(
                "this node is still drained after the restart and accepts no new"
                        + " sessions node={} next=\"undrain the node to allow new sessions\"",
                agentContext.settings().node());
        NodeState.Step drained = start.next().on(new NodeEvent.Drain(true), now);
        List<NodeEffect> effects = new ArrayList<>(start.effects());
        effects.addAll(drained.effects());
        return new NodeState.Step(drained.next(), drained.answer(), effects);
    }

    /// Sets the drain state and saves it across restarts. The method is synchronized so that the saved state always
    /// matches the latest decision.
    synchronized void set(boolean on) throws InterruptedException {
        try {
            agentContext.journal().setDrained(on);
        } catch (IOException e) {
            log.error(
                    "could not save this node's drain state; the change will be"
                            + " lost when Carrel restarts node={} draining={} cause={}",
                    agentContext.settings().node(),
                    on,
                    e.toString());
        }
        eventLoop.request(new NodeEvent.Drain(on));
        if (!on) undrainListeners.forEach(Runnable::run);
        log.info(
                "changed this node's drain state node={} draining={}",
                agentContext.settings().node(),
                on);
    }

    void onUndrain(Runnable listener) {
        undrainListeners.add(listener);
    }

    /// See `Agent.stopAcceptingSessions`.
    void stopAcceptingSessions() throws InterruptedException {
        eventLoop.request(new NodeEvent.Drain(true));
    }

    /// See `Agent.stopAll`.
    int stopAll(End reason, Duration timeout) throws InterruptedException {
        stopAcceptingSessions();
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Feed<View> views = viewPublisher.follow()) {
            for (Session session : viewPublisher.current().sessions().values())
                if (session.state().isLive()) eventLoop.request(new NodeEvent.Stop(session.id(), reason));
            while (liveSessionCount() > 0 && System.nanoTime() < deadline) views.next(POLL_INTERVAL);
        }
        return liveSessionCount();
    }

    int liveSessionCount() {
        return (int) viewPublisher.current().sessions().values().stream()
                .filter(session -> session.state().isLive())
                .count();
    }
}
