package org.carrel.domain.route;

import java.util.Set;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;

/// One host name that serves each user's own editors at `/s/<id>/`, apart from the portal (ADR 144).
/// @param name the host name in lower case
/// @param portal the portal's host name, to which all other requests are redirected
/// @param editors the kinds of app that the host serves
public record ContentHost(String name, String portal, Set<KindId> editors) {
    public ContentHost {
        editors = Set.copyOf(editors);
    }

    /// Returns whether the session's owner opens it on this host. A published app runs another user's code, and
    /// services and visitors are not users, so their sessions never share this web origin with editors.
    public boolean serves(Session session) {
        return editors.contains(session.kind())
                && session.owner() instanceof UserId
                && session.publishedApp().isEmpty();
    }
}
