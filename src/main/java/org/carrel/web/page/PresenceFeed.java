package org.carrel.web.page;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;

/// Wraps a session's event stream, so that the open stream counts as a connection to the session. This works on every
/// gateway. When an anonymous visitor leaves, the stream closes and the session's node notices. The app itself does not
/// need to keep a connection open.
final class PresenceFeed implements Feed<Event> {
    private final Feed<Event> feed;
    private final Lease lease;
    private final AtomicBoolean closed = new AtomicBoolean();

    private PresenceFeed(Feed<Event> feed, Lease lease) {
        this.feed = feed;
        this.lease = lease;
        lease.connections(1);
    }

    /// @return the wrapped feed, or the original feed if the session is still starting
    static Feed<Event> of(Feed<Event> feed, Admission admission, SessionId session, Principal by)
            throws InterruptedException {
        return admission.admit(new AccessRequest(session, by, AccessRequest.Traffic.WEBSOCKET))
                        instanceof Verdict.Open open
                ? new PresenceFeed(feed, open.lease())
                : feed;
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        return feed.next(timeout);
    }

    @Override
    public boolean ended() {
        return feed.ended();
    }

    @Override
    public void close() {
        feed.close();
        if (!closed.compareAndSet(false, true)) return;
        lease.connections(-1);
        lease.close();
    }
}
