package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.Owner;

/// A query for ended sessions, which are returned newest first.
/// @param from the earliest end time, inclusive
/// @param until the latest end time, exclusive
/// @param limit the maximum number of results, 1 to `MAX_LIMIT`
public record HistoryQuery(
        Optional<Owner> owner,
        Optional<AppId> app,
        Optional<SessionId> session,
        Instant from,
        Instant until,
        Instant startedBefore,
        int limit) {
    public static final int MAX_LIMIT = 200;
    public static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

    public HistoryQuery {
        require(
                limit >= 1 && limit <= MAX_LIMIT,
                "a query of the session history must request 1 to " + MAX_LIMIT + " sessions");
    }

    /// Creates a query that does not restrict the start time.
    public HistoryQuery(
            Optional<Owner> owner,
            Optional<AppId> app,
            Optional<SessionId> session,
            Instant from,
            Instant until,
            int limit) {
        this(owner, app, session, from, until, LATEST, limit);
    }

    /// Creates a query for a single session.
    public static HistoryQuery of(SessionId session) {
        return new HistoryQuery(Optional.empty(), Optional.empty(), Optional.of(session), Instant.EPOCH, LATEST, 1);
    }

    /// Returns a copy that requests up to `MAX_LIMIT` sessions that ended before `end`.
    public HistoryQuery pageBefore(Instant end) {
        return new HistoryQuery(owner, app, session, from, end, startedBefore, MAX_LIMIT);
    }

    public boolean matches(Session past) {
        return past.state() instanceof Ended(var _, var at)
                && !at.isBefore(from)
                && at.isBefore(until)
                && past.since().isBefore(startedBefore)
                && owner.filter(it -> !it.equals(past.owner())).isEmpty()
                && app.filter(it -> !it.equals(past.app())).isEmpty()
                && session.filter(it -> !it.equals(past.id())).isEmpty();
    }
}
