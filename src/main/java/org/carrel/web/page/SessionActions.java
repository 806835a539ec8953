package org.carrel.web.page;

import java.time.Duration;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.session.access.Admission;
import org.carrel.web.rest.SharingService;

/// The services through which pages start, share and stop sessions, and the audit log that records these actions.
public record SessionActions(Starts starts, Sessions sessions, Views views, Admission admission, Audit audit) {
    /// How long a request waits for a session that is about to become ready.
    private static final Duration READY_WAIT = Duration.ofSeconds(1);
    /// If an app's sessions typically start within this time, the HTTP request waits for the session instead of
    /// showing the waiting page.
    private static final Duration FAST_START = READY_WAIT.dividedBy(2);

    SharingService sharing() {
        return new SharingService(sessions, audit);
    }

    /// Returns whether a page may use this live session without asking the placement. An unreachable session
    /// counts, because the page offers to replace it.
    boolean isCurrent(Session live) {
        return !starts.isAwayFromHome(live)
                || views.current().unreachableSince(live).isPresent();
    }

    /// If the session is about to be ready, waits briefly for it. This is typical of warm and forked sessions.
    /// Without the wait, the waiting page would appear for only an instant.
    /// @return the session's state after the wait
    Session awaitFastStart(Session started) throws InterruptedException {
        if (!isSoonReady(started)) return started;
        long until = System.nanoTime() + READY_WAIT.toNanos();
        try (Feed<View> views = views().follow()) {
            while (System.nanoTime() < until) {
                Optional<Session> now = views.next(Duration.ofNanos(Math.max(0, until - System.nanoTime())))
                        .flatMap(view -> view.session(started.id()))
                        // The view of another node may still show the session as unclaimed.
                        .filter(known -> known.key().equals(started.key()))
                        .filter(known -> !(known.state() instanceof SessionState.Reserved)
                                && !(known.state() instanceof SessionState.Starting));
                if (now.isPresent()) return now.get();
            }
        }
        return started;
    }

    private boolean isSoonReady(Session started) {
        if (started.state().queue().isPresent()) return false;
        boolean launched = started.state() instanceof SessionState.Starting starting
                && starting.workload().isPresent();
        return launched
                || sessions()
                        .typicalStartTime(started.key())
                        .filter(typical -> typical.compareTo(FAST_START) <= 0)
                        .isPresent();
    }
}
