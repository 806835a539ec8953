package org.carrel.web.page;

import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// Redirects a Shiny bookmark to the user's own session of the bookmarked app. A bookmark that was copied from the
/// address bar points to one specific session. That session may have ended, or may belong to somebody else.
record BookmarkRedirect(PortalLinks links, SessionLookup lookup) {
    /// Handles a request to the portal's `/handover`. If the `next` parameter is a Shiny bookmark, returns a
    /// redirect to the bookmarked app.
    Optional<Answer> ofHandover(Request request) throws InterruptedException {
        String id = request.parameters().getOrDefault("session", "");
        return SessionId.isWellFormed(id)
                ? of(request, new SessionId(id), request.parameters().getOrDefault("next", "/"))
                : Optional.empty();
    }

    /// @param target the requested path and query
    /// @return empty unless the target is a bookmark and the user may open the app
    Optional<Answer> of(Request request, SessionId id, String target) throws InterruptedException {
        String[] parts = SafePath.orRoot(target).split("\\?", 2);
        if (parts.length < 2 || !DeepLink.isBookmark(parts[1]) || !Navigation.wantsPage(request.head()))
            return Optional.empty();
        String path = parts[0].replaceFirst("^(" + Addresses.SESSION_PREFIX + id + ")?/?", "");
        String query = (path.isEmpty() ? "" : DeepLink.CARREL_TO + "=" + PortalLinks.encoded(path) + "&") + parts[1];
        return session(request, id)
                .flatMap(lookup::appOf)
                .filter(app -> app.audience().visitors().isPresent()
                        || request.principal().filter(app.audience()::includes).isPresent())
                .map(app -> PageWriter.redirect(
                        302,
                        DeepLink.of(query, true).appendTo(links.portalOrigin(request.head()) + "/app/" + app.id())));
    }

    private Optional<Session> session(Request request, SessionId id) throws InterruptedException {
        // The app's address would lead straight back to the user's own running session.
        if (request.principal()
                .flatMap(user -> lookup.findOwnSession(id, user))
                .filter(own -> own.state().isLive())
                .isPresent()) return Optional.empty();
        Optional<Session> recent = lookup.findSession(id);
        // A search of the history asks every node, so anonymous requests cannot start one.
        return recent.isPresent() || request.principal().isEmpty()
                ? recent
                : lookup.history().find(id);
    }
}
