package org.carrel.domain.route;

import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;

/// The origin to which a request was addressed. A credential for one origin is not valid for any other origin.
public sealed interface Origin {
    Origin PORTAL = new OfPortal();
    Origin BELOW_PORTAL = new BelowPortal();

    /// Returns whether the origin uses the portal's host, to which browsers send the portal's cookies.
    default boolean isOnPortalsHost() {
        return this instanceof OfPortal || this instanceof BelowPortal;
    }

    record OfPortal() implements Origin {}

    /// The sessions under `/s/<id>/` on the portal's host. They all share one origin, as they do in a browser.
    record BelowPortal() implements Origin {}

    /// A host name that belongs only to this session.
    record OfSession(SessionId id) implements Origin {}

    /// A host name that belongs only to this service.
    record OfService(AppId app) implements Origin {}
}
