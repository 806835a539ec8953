package org.carrel.web.rest;

import java.util.HashMap;
import java.util.Map;
import org.carrel.cluster.view.NewestSessions;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// The sessions that a list or an event stream covers.
enum SessionSelection {
    OWN,
    /// The caller's own sessions, and the newest sessions on each node.
    NEWEST,
    ALL;

    /// The description of the request parameter `newest`.
    static final String NEWEST_HELP = "with `all`, limit the sessions of other users to the "
            + NewestSessions.MAX_PER_NODE + " newest live sessions on each node";

    /// @param includesAllUsers whether the caller asked for the sessions of other users, and may see them
    static SessionSelection of(boolean includesAllUsers, boolean onlyNewest) {
        if (!includesAllUsers) return OWN;
        return onlyNewest ? NEWEST : ALL;
    }

    Map<SessionId, Session> in(View view, Owner caller) {
        return switch (this) {
            case OWN -> view.table().ofOwner(caller);
            case NEWEST -> {
                Map<SessionId, Session> selected = new HashMap<>(view.table().newest());
                selected.putAll(view.table().ofOwner(caller));
                yield selected;
            }
            case ALL -> view.sessions();
        };
    }
}
