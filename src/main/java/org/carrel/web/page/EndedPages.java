package org.carrel.web.page;

import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Principal;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.rest.SessionMapper;

/// Builds the page that explains why a session has ended.
record EndedPages(PageResponses responses, PortalLinks links, SessionLookup lookup) {
    /// Returns the "session ended" page if the session is in the history of ended sessions and belonged to the
    /// user.
    /// @param portal the portal's web origin, or an empty string if the portal itself serves the page
    /// @param web the base path of the static files
    Optional<Answer.Whole> pastSessionPage(Request request, SessionId id, String portal, String web)
            throws InterruptedException {
        Optional<Principal> principal = request.principal();
        if (principal.isEmpty() || !Navigation.wantsPage(request.head())) return Optional.empty();
        return lookup.history()
                .find(id)
                .filter(it -> AccessPolicy.owns(principal.get().user(), it, lookup.users()))
                .flatMap(session -> session.state() instanceof SessionState.Ended(var end, var _)
                        ? Optional.of(endedPage(request, session, end, portal, web))
                        : Optional.empty());
    }

    Answer.Whole endedPage(Request request, Session session, End end, String portal, String web) {
        return endedPage(request, session, end, portal + links.restartPath(session, request.head()), portal, web);
    }

    Answer.Whole endedPage(Request request, Session session, End end, String startUrl, String portal, String web) {
        EndedFacts facts = new EndedFacts(
                responses.title(),
                lookup.titleOf(session.app()),
                end.message(),
                session.state() instanceof SessionState.Ended ended ? ended.at() : null,
                lookup.lastLines(request, session, end),
                lookup.appOwners(session),
                startUrl,
                links.safeStartPath(session, request.head())
                        .filter(_ -> end.isFault())
                        .map(portal::concat)
                        .orElse(null),
                portal + "/",
                session.owner().value(),
                SessionMapper.workspace(end).orElse(null));
        return responses.writer().statusPage(request.head(), 410, facts, web);
    }
}
