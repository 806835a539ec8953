package org.carrel.session.history;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.Owner;

/// Writes the start and end of each session to the audit log. This class watches the sessions' states in the `View`, so
/// it sees every end, whatever the cause. When Carrel restarts, sessions that are already running get no second start
/// entry.
public final class SessionAuditor implements AutoCloseable {
    private static final String CULLER = "culler";

    private final Audit audit;
    private final Instant startedAt;
    /// The audit state of each session in the last view.
    private final Map<SessionId, AuditState> states = new HashMap<>();
    private final SessionChanges changes = new SessionChanges();
    private final ViewFollower views;

    /// What the audit log has recorded about one session.
    /// @param owner the last known owner. The owner changes when a warm session is assigned to a user, and the log
    ///     records that change as a session start
    /// @param ended whether the session's end has been recorded
    private record AuditState(Owner owner, boolean ended) {}

    /// @param startedAt when the agent started. The previous process has recorded all earlier events
    public SessionAuditor(Views views, Audit audit, Instant startedAt) {
        this.audit = audit;
        this.startedAt = startedAt;
        this.views = ViewFollower.ofSessions("session-entries", views, this::note);
    }

    @Override
    public void close() {
        views.close();
    }

    private void note(View view) {
        SessionChanges.Difference difference = changes.advanceTo(view);
        difference.changed().forEach(this::note);
        difference.removed().forEach(states::remove);
    }

    private void note(Session session) {
        AuditState before = states.get(session.id());
        boolean isNew = before == null || !before.owner().equals(session.owner());
        if (isNew && !session.since().isBefore(startedAt))
            audit.note(withSessionFields(session, Entry.of(EventType.SESSION_STARTED, session.owner(), Entry.OK)));
        if (!(session.state() instanceof Ended(var end, var at))) {
            states.put(session.id(), new AuditState(session.owner(), false));
            return;
        }
        states.put(session.id(), new AuditState(session.owner(), true));
        if ((before == null || !before.ended()) && (!isNew || !at.isBefore(startedAt)))
            audit.note(withSessionFields(session, Entry.of(EventType.SESSION_ENDED, endedBy(end), end.message())));
    }

    private static Entry withSessionFields(Session session, Entry entry) {
        return entry.with("session", session.id()).with("app", session.app()).with("owner", session.owner());
    }

    private static String endedBy(End end) {
        return switch (end) {
            case End.Stopped stopped -> stopped.who();
            case End.Idle idle -> CULLER;
            case End.Exited _, End.Failed _, End.Lost _ -> "";
        };
    }
}
