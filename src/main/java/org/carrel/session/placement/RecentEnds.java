package org.carrel.session.placement;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;

/// When sessions of the cluster ended lately, read from the views: what tells those in the queue how long they will
/// wait. After a restart it knows what the views still show.
final class RecentEnds implements AutoCloseable {
    private static final int MOST = 2_000;

    private record Departure(Session session, Instant at) {}

    private final InstantSource time;
    private final ViewFollower views;
    /// the latest at the end
    private final Map<SessionId, Departure> known = new LinkedHashMap<>();

    private SessionTable seen = SessionTable.EMPTY;

    /// @param time as sessions' ends are told in
    RecentEnds(Views views, InstantSource time) {
        this.time = time;
        this.views = new ViewFollower("departures", views, this::note);
    }

    private synchronized void note(View view) {
        for (SessionId id : view.table().changedSince(seen))
            if (view.sessions().get(id) instanceof Session session && session.state() instanceof Ended ended)
                known.putIfAbsent(id, new Departure(session, ended.at()));
        seen = view.table();
        while (known.size() > MOST) known.remove(known.keySet().iterator().next());
    }

    /// @param place in the queue; 1 is next
    /// @param frees whether the end of such a session makes room for this one
    synchronized Optional<ExpectedWait> wait(int place, Predicate<Session> frees) {
        Instant old = time.instant().minus(ExpectedWait.MEMORY);
        known.values().removeIf(departure -> departure.at().isBefore(old));
        List<Instant> ends = known.values().stream()
                .filter(departure -> frees.test(departure.session()))
                .map(Departure::at)
                .toList();
        return ExpectedWait.of(place, ends, time.instant());
    }

    @Override
    public void close() {
        views.close();
    }
}
