package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.state.AgentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rotates the logs of live sessions.
///
/// A program can write a gigabyte per second, so other work must not delay the size checks. They therefore run on their
/// own virtual thread.
///
/// While a session floods its log, a check runs every `FLOOD_CHECK_INTERVAL`. The log can then exceed its size limit
/// only by the output of one such interval. The rotated logs take additional space.
public final class LogRotation implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogRotation.class);
    /// The normal interval between checks. Each check costs one system call per session.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /// The interval between log size checks while there are no live sessions. A new session triggers an earlier
    /// check.
    private static final Duration IDLE_INTERVAL = Duration.ofHours(1);

    private static final Duration FLOOD_CHECK_INTERVAL = Duration.ofMillis(20);

    private final AgentContext agentContext;
    private final Views views;
    private final Feed<View> updates;
    private final Loop loop = Loop.of("agent logs", CHECK_INTERVAL, this::rotateAll);

    public LogRotation(AgentContext agentContext, Views views) {
        this.agentContext = agentContext;
        this.views = views;
        this.updates = views.followSessions();
    }

    public void open() {
        loop.start();
    }

    private Trigger rotateAll() {
        boolean flooded = false;
        List<Session> live = views.current().sessions().values().stream()
                .filter(session -> session.state().isLive())
                .toList();
        for (Session session : live)
            if (agentContext.runtimes().containsKey(session.id())) flooded |= rotate(session.id());
        if (live.isEmpty()) return updates.trigger(IDLE_INTERVAL);
        return Trigger.pause(flooded ? FLOOD_CHECK_INTERVAL : CHECK_INTERVAL);
    }

    private boolean rotate(SessionId id) {
        try {
            boolean rotated = agentContext.logOf(id).rotate();
            if (rotated) log.debug("log rotated session={}", id);
            return rotated;
        } catch (IOException | RuntimeException e) {
            log.warn("could not rotate session log session={} cause={}", id, e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        loop.close();
        updates.close();
    }
}
