package org.carrel.session.history;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.Owner;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;

/// Notes starts and ends of sessions by watching the view: so every end is there,
/// whoever caused it. Sessions that were adopted running aren't noted again.
public final class SessionEntries implements AutoCloseable {
    private static final String CULLER = "culler";

    private final Audit audit;
    private final Instant began;
    /// the sessions of the last view
    private final Map<SessionId, Noted> noted = new HashMap<>();
    private final ViewFollower views;

    /// @param owner a warm session gets another one when it is claimed: it then starts for them
    /// @param ended its end was noted
    private record Noted(Owner owner, boolean ended) {}

    public SessionEntries(Views views, Audit audit, InstantSource time) {
        this.audit = audit;
        this.began = time.instant();
        this.views = new ViewFollower("session-entries", views, this::note);
    }

    @Override
    public void close() {
        views.close();
    }

    private void note(View view) {
        for (Session session : view.sessions().values()) note(session);
        noted.keySet().retainAll(view.sessions().keySet());
    }

    private void note(Session session) {
        Noted before = noted.get(session.id());
        boolean isNew = before == null || !before.owner().equals(session.owner());
        if (isNew && !session.since().isBefore(began))
            audit.note(about(session, Entry.of(What.SESSION_STARTED, session.owner(), Entry.OK)));
        if (!(session.state() instanceof Ended(var end, var at))) {
            noted.put(session.id(), new Noted(session.owner(), false));
            return;
        }
        noted.put(session.id(), new Noted(session.owner(), true));
        if ((before == null || !before.ended()) && (!isNew || !at.isBefore(began)))
            audit.note(about(session, Entry.of(What.SESSION_ENDED, by(end), end.sentence())));
    }

    private static Entry about(Session session, Entry entry) {
        return entry.with("session", session.id()).with("app", session.app()).with("owner", session.owner());
    }

    private static String by(End end) {
        return switch (end) {
            case End.Stopped stopped -> stopped.who();
            case End.Idle idle -> CULLER;
            case End.Exited exited -> "";
            case End.Failed failed -> "";
            case End.Lost lost -> "";
        };
    }
}
