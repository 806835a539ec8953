package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.Owner;

/// Which sessions that have ended are wanted: the newest first.
/// @param from  earliest time of their end, included
/// @param until latest time of their end, not included
/// @param most  1 to `MOST`
public record HistoryQuery(
        Optional<Owner> owner,
        Optional<AppId> app,
        Optional<SessionId> session,
        Instant from,
        Instant until,
        Instant begunBefore,
        int most) {
    public static final int MOST = 200;
    public static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

    public HistoryQuery {
        require(most >= 1 && most <= MOST, "a query of the session history must request 1 to " + MOST + " sessions");
    }

    /// Whenever they began.
    public HistoryQuery(
            Optional<Owner> owner,
            Optional<AppId> app,
            Optional<SessionId> session,
            Instant from,
            Instant until,
            int most) {
        this(owner, app, session, from, until, LATEST, most);
    }

    /// Whatever is known of one.
    public static HistoryQuery of(SessionId session) {
        return new HistoryQuery(Optional.empty(), Optional.empty(), Optional.of(session), Instant.EPOCH, LATEST, 1);
    }

    /// A full page of the same query.
    public HistoryQuery pageBefore(Instant end) {
        return new HistoryQuery(owner, app, session, from, end, begunBefore, MOST);
    }

    public boolean wants(Session past) {
        return past.state() instanceof Ended(var _, var at)
                && !at.isBefore(from)
                && at.isBefore(until)
                && past.since().isBefore(begunBefore)
                && owner.filter(it -> !it.equals(past.owner())).isEmpty()
                && app.filter(it -> !it.equals(past.app())).isEmpty()
                && session.filter(it -> !it.equals(past.id())).isEmpty();
    }
}
