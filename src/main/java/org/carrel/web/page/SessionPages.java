package org.carrel.web.page;

import java.util.List;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.session.access.HandOverCodes;
import org.carrel.session.access.Machines;
import org.carrel.web.rest.Banners;

/// Creates the pages that start, join and open sessions, and chooses between those for users, visitors and frames.
public final class SessionPages {
    final ToolbarPages toolbar;
    final SessionUnavailablePages unavailable;
    private final Auth auth;
    private final BookmarkRedirect bookmarks;
    private final StartPages start;
    private final JoinPages join;
    private final VisitorPages visitorPages;
    private final OriginHandoverPages handOver;
    private final FramePages frames;

    /// @param codes the handover codes for the sessions of all nodes
    /// @param machines the cloud instances, whose origins also need a handover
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
        start = new StartPages(responses, links, lookup, endedPages, actions, auth, settings, machineApps);
        join = new JoinPages(responses, links, lookup, actions, auth);
        visitorPages = new VisitorPages(links, lookup, actions, auth, settings, writer);
        handOver = new OriginHandoverPages(
                responses, links, lookup, endedPages, auth, actions.audit(), codes, machines, visitorPages);
        frames = new FramePages(responses, links, lookup, actions, auth, writer, visitorPages, handOver);
        unavailable = new SessionUnavailablePages(responses, links, lookup, endedPages, handOver, visitorPages, frames);
        Banners banners = responses.writer().banners();
        ToolbarStateBuilder states = new ToolbarStateBuilder(links, lookup, banners);
        ToolbarSharingPages sharing = new ToolbarSharingPages(links, actions);
        toolbar = new ToolbarPages(
                lookup, actions, auth, banners, responses.writer().files(), handOver, states, sharing);
    }

    List<Routes.Row> routes() {
        return List.of(
                PageRoutes.page("/handover", AccessRule.PAGE, handOver::authorize),
                PageRoutes.page("/join", AccessRule.PAGE, join::show),
                PageRoutes.form("/join", AccessRule.PAGE, join::join),
                PageRoutes.page("/app/*", AccessRule.PAGE, start::open),
                PageRoutes.form("/app/*", AccessRule.PAGE, start::submitConsent),
                PageRoutes.page("/wait/*", AccessRule.PAGE, start::waiting));
    }

    /// Handles requests from visitors and frames, which use their own cookies. The quiet handover is also handled
    /// here, because it must never redirect to the sign-in page.
    Optional<Answer> byOtherCookie(Request request) throws InterruptedException {
        String path = request.head().path();
        if (path.equals("/handover") && OriginHandoverPages.isQuiet(request))
            return Optional.of(handOver.authorizeQuietly(request));
        Optional<Answer> visit = forVisitor(request, path);
        if (visit.isPresent()) return Optional.of(ExpectedRefusals.forScript(request.head(), visit.get()));
        return FramePages.handles(request) ? Optional.of(frames.portal(request)) : Optional.empty();
    }

    /// Handles the pages that need no account: apps that are open to visitors, and the handover to a visitor's own
    /// session. Inside a frame, every user of such an app is treated as a visitor.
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
