package org.carrel.web.page;

import java.util.List;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.session.access.Machines;
import org.carrel.web.rest.Banners;

/// Creates the pages that start, join and open sessions. Signed-in users, anonymous visitors and embedded frames have
/// separate pages, and this class selects the right one for a request.
public final class SessionPages {
    final ToolbarPages toolbar;
    final SessionUnavailablePages unavailable;
    private final Auth auth;
    private final BookmarkRedirect bookmarks;
    private final JupyterHubLinks hubLinks;
    private final StartPages start;
    private final JoinPages join;
    private final VisitorPages visitorPages;
    private final OriginHandoverPages handOver;
    private final FramePages frames;

    /// @param codes the single-use codes that sign a portal user in to a session's host name, for the sessions of
    ///     all nodes
    /// @param machines the cloud instances. Their host names need the same kind of sign-in
    public SessionPages(
            PageResponses responses,
            PortalLinks links,
            SessionLookup lookup,
            SessionActions actions,
            Auth auth,
            HandOverCodes codes,
            Machines machines,
            MachineAppStarter machineApps,
            PortalSettings settings) {
        this.auth = auth;
        VisitorPageWriter writer = new VisitorPageWriter(responses.writer());
        EndedPages endedPages = new EndedPages(responses, links, lookup);
        bookmarks = new BookmarkRedirect(links, lookup);
        hubLinks = new JupyterHubLinks(responses, lookup.catalog());
        start = new StartPages(responses, links, lookup, endedPages, actions, auth, settings, machineApps);
        join = new JoinPages(responses, links, lookup, actions, auth);
        visitorPages = new VisitorPages(links, lookup, actions, auth, settings, writer);
        handOver = new OriginHandoverPages(
                responses, links, lookup, endedPages, auth, actions.audit(), codes, machines, visitorPages);
        frames = new FramePages(responses, links, lookup, actions, auth, writer, visitorPages, handOver);
        unavailable = new SessionUnavailablePages(responses, links, lookup, endedPages, handOver, visitorPages, frames);
        Banners banners = responses.writer().banners();
        BrandedFiles files = responses.writer().files();
        ToolbarStateBuilder states = new ToolbarStateBuilder(links, lookup, actions, banners, files);
        ToolbarSharingPages sharing = new ToolbarSharingPages(links, actions);
        toolbar = new ToolbarPages(lookup, actions, auth, banners, files, handOver, states, sharing);
    }

    List<Routes.Row> routes() {
        return List.of(
                PageRoutes.page("/handover", AccessRule.PAGE, handOver::authorize),
                PageRoutes.page("/join", AccessRule.PAGE, join::show),
                PageRoutes.form("/join", AccessRule.PAGE, join::join),
                PageRoutes.page("/app/*", AccessRule.PAGE, start::open),
                PageRoutes.form("/app/*", AccessRule.PAGE, start::submitConsent),
                PageRoutes.page(JupyterHubLinks.PREFIX + "*", AccessRule.PAGE, hubLinks::redirect),
                PageRoutes.page("/wait/*", AccessRule.PAGE, start::waiting));
    }

    /// Handles requests from anonymous visitors and from frames, which do not use the portal's sign-in cookie.
    ///
    /// Also handles `/handover?quiet`, which signs an open page in again in the background. That request must never
    /// be redirected to the sign-in page.
    Optional<Answer> byOtherCookie(Request request) throws InterruptedException {
        String path = request.head().path();
        if (path.equals("/handover") && OriginHandoverPages.isQuiet(request))
            return Optional.of(handOver.authorizeQuietly(request));
        Optional<Answer> visit = forVisitor(request, path);
        if (visit.isPresent()) return Optional.of(ExpectedRefusals.forScript(request.head(), visit.get()));
        return FramePages.handles(request) ? Optional.of(frames.portal(request)) : Optional.empty();
    }

    /// Handles the two requests that need no account: `/app/<app>` for an app that is open to visitors, and
    /// `/handover` for a visitor's own session. If such an app is in a frame, even signed-in users are treated as
    /// visitors.
    private Optional<Answer> forVisitor(Request request, String path) throws InterruptedException {
        RequestHead head = request.head();
        if (path.startsWith("/app/"))
            return request.principal().isEmpty() || Navigation.isFrame(head)
                    ? visitorPages.open(request)
                    : Optional.empty();
        String id = request.parameters().getOrDefault("session", "");
        if (!path.equals("/handover") || !SessionId.isWellFormed(id)) return Optional.empty();
        Optional<Session> visit = visitorPages.findVisitorSession(new SessionId(id));
        if (visit.isEmpty()) return Optional.empty();
        Optional<Principal> visitor =
                auth.visitor(head).filter(it -> it.user().equals(visit.get().owner()));
        if (visitor.isPresent()) return Optional.of(handOver.authorize(request, visitor.get()));
        return bookmarks.ofHandover(request).or(() -> Optional.of(visitorPages.redirectToApp(visit.get(), "")));
    }
}
