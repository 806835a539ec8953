package org.carrel.session.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.storage.RotatingLog;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.session.kind.ShinyPageErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the logs of this node's Shiny sessions for crashed pages.
public final class PageErrorMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PageErrorMonitor.class);

    private static final int MAX_LINES = 500;

    private final Agent agent;
    private final Reporter reporter;
    private final InstantSource clock;
    /// The size of each session's log at the last check. A log is read again only if its size has changed.
    private final Map<SessionId, Long> logSizes = new HashMap<>();
    private final ViewFollower follower;

    @FunctionalInterface
    public interface Reporter {
        /// May be called repeatedly for the same error.
        void report(SessionId session, PageError error) throws IOException;
    }

    public PageErrorMonitor(Agent agent, Reporter reporter, InstantSource clock) {
        this.agent = agent;
        this.reporter = reporter;
        this.clock = clock;
        this.follower = ViewFollower.atMostEverySecond("page-errors", agent.followSessions(), this::check);
    }

    private void check(View view) {
        logSizes.keySet().retainAll(view.sessions().keySet());
        for (Session session : view.sessions().values()) if (session.kind().equals(ShinyDriver.ID)) check(session.id());
    }

    private void check(SessionId session) {
        try {
            RotatingLog file = agent.logFile(session);
            Long size = file.current().size();
            if (size.equals(logSizes.put(session, size))) return;
            Optional<PageError> found = ShinyPageErrors.lastIn(file.tail(MAX_LINES), clock.instant());
            if (found.isPresent()) reporter.report(session, found.get());
        } catch (IOException failed) {
            log.warn("could not record page errors session={} cause={}", session, failed.toString());
        }
    }

    @Override
    public void close() {
        follower.close();
    }
}
