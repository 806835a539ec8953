package org.carrel.domain.route;

import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;

/// The web origin to which a request was addressed. A credential for one origin is not valid for any other origin.
public sealed interface Origin {
    Origin PORTAL = new OfPortal();
    Origin BELOW_PORTAL = new BelowPortal();
    Origin CONTENT_HOST = new OfContentHost();

    /// Returns whether this web origin uses the portal's host name. Browsers then send it the portal's cookies.
    default boolean isOnPortalsHost() {
        return this instanceof OfPortal || this instanceof BelowPortal;
    }

    record OfPortal() implements Origin {}

    /// The sessions under `/s/<id>/` on the portal's host. Browsers treat them all as one web origin, and so does
    /// Carrel.
    record BelowPortal() implements Origin {}

    /// The editors under `/s/<id>/` on the [ContentHost]. A browser is signed in there as one user at a time.
    record OfContentHost() implements Origin {}

    /// A host name that belongs only to this session.
    record OfSession(SessionId id) implements Origin {}

    /// A host name that belongs only to this service.
    record OfService(AppId app) implements Origin {}
}
