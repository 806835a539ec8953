package org.carrel.web.page;

import java.util.Optional;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;

/// A Shiny bookmark that was copied from the address bar contains the address of one session. If that session has ended
/// or belongs to somebody else, the bookmark opens in the user's own session of the same app.
record BookmarkRedirect(PageContext context) {
    /// For a request to the portal's `/handover`.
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
        String path = parts[0].replaceFirst("^(" + Addresses.SESSIONS + id + ")?/?", "");
        String query = (path.isEmpty() ? "" : DeepLink.OUR_TO + "=" + PageContext.encoded(path) + "&") + parts[1];
        return session(request, id)
                .flatMap(context::appOf)
                .filter(app -> app.audience().visitors().isPresent()
                        || request.principal().filter(app.audience()::includes).isPresent())
                .map(app -> PageWriter.redirect(
                        302, DeepLink.of(query, true).behind(context.portal(request.head()) + "/app/" + app.id())));
    }

    private Optional<Session> session(Request request, SessionId id) throws InterruptedException {
        // The app's address would lead straight back to the user's own running session.
        if (request.principal()
                .flatMap(user -> context.own(id, user))
                .filter(own -> own.state().isLive())
                .isPresent()) return Optional.empty();
        Optional<Session> recent = context.views().current().session(id);
        // A search of the history asks every node, so anonymous requests cannot start one.
        return recent.isPresent() || request.principal().isEmpty()
                ? recent
                : context.history().find(id);
    }
}
