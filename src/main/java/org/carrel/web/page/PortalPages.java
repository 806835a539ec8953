package org.carrel.web.page;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.Auth;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.cluster.History;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.web.PublishedPages;
import org.carrel.feature.users.InvitationPages;
import org.carrel.feature.users.UserAdministration;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.HandOverCodes;
import org.carrel.session.access.Machines;
import org.carrel.session.access.Pages;
import org.carrel.web.rest.ProblemResponses;
import org.carrel.web.rest.SharingService;

/// Routes all requests that Carrel handles itself: the portal's pages, the `/.carrel/` endpoints of sessions, and the
/// pages for unavailable sessions.
public final class PortalPages implements Pages {
    private static final String METHODS = "GET, HEAD, OPTIONS, POST";

    private final PageContext context;

    private final BrandedFiles files;
    private final Handler api;
    private final Handler ops;
    private final List<CompatRoute> compatRoutes;
    private final SignInPages signIn;
    private final InvitationPages invitations;

    private final ProviderPages providers;
    private final StartPages start;
    private final JoinPages join;
    private final OriginHandoverPages handOver;
    private final ToolbarPages beside;
    private final SessionUnavailablePages instead;
    private final VisitorPages visitorPages;
    private final FramePages frames;
    private final FrameSignInPages frameSignIn;
    private final MultiplexedEvents multiplexedEvents;
    private final Routes routes;

    /// The dependencies of the portal.
    /// @param users the user management, for users who are not in a users file
    /// @param providers the sign-in through identity providers
    /// @param codes the handover codes for the sessions of all nodes
    /// @param machines the cloud instances, whose origins also need a handover
    /// @param rules returns the proxy rules that determine the URLs of a kind's sessions
    /// @param api the handler for `/api/`
    /// @param ops the handler for `/metrics` and `/health/…`
    /// @param compatRoutes the compatibility APIs, which are matched first
    public record Parts(
            Starts starts,
            Sessions sessions,
            Views views,
            History history,
            AppCatalog catalog,
            Publishing publishing,
            Auth auth,
            UserAdministration users,
            UserStatuses statuses,
            ProviderSignIn providers,
            HandOverCodes codes,
            Machines machines,
            Pools pools,
            Admission admission,
            Audit audit,
            Supplier<Addresses> addresses,
            Function<KindId, ProxyRules> rules,
            Handler api,
            Handler ops,
            List<CompatRoute> compatRoutes,
            PortalSettings settings) {}

    /// A compatibility API that imitates another system on the portal's host.
    /// @param matches tests whether a path belongs to this API rather than to the portal
    public record CompatRoute(Predicate<String> matches, Handler handler) {}

    public PortalPages(Parts parts) {
        StaticFiles loaded = StaticFiles.load();
        files = new BrandedFiles(loaded, parts.settings().liveBranding());
        context = new PageContext(
                parts.starts(),
                parts.sessions(),
                parts.views(),
                parts.history(),
                parts.catalog(),
                parts.auth(),
                parts.statuses(),
                parts.providers(),
                parts.codes(),
                parts.machines(),
                parts.pools(),
                parts.admission(),
                parts.audit(),
                new SharingService(parts.sessions(), parts.audit()),
                parts.addresses(),
                parts.rules(),
                parts.settings(),
                new PageWriter(loaded, files, parts.addresses(), parts.settings()));
        api = parts.api();
        ops = parts.ops();
        compatRoutes = List.copyOf(parts.compatRoutes());
        signIn = new SignInPages(context);

        invitations = new InvitationPages(context, parts.users().invitations());
        providers = new ProviderPages(context, signIn);

        start = new StartPages(context);
        join = new JoinPages(context);
        VisitorPageWriter plain = new VisitorPageWriter(context.writer());
        visitorPages = new VisitorPages(context, plain);
        handOver = new OriginHandoverPages(context, visitorPages);
        beside = new ToolbarPages(context, files, handOver);
        frames = new FramePages(context, plain, visitorPages, handOver);
        frameSignIn = new FrameSignInPages(context, plain, signIn);
        instead = new SessionUnavailablePages(context, handOver, visitorPages, frames);
        multiplexedEvents = new MultiplexedEvents(context, this);
        routes = routes(new UserPages(context, parts.users(), new PublishedPages(context, parts.publishing())));
    }

    @Override
    public Answer portal(Request request) throws IOException, InterruptedException {
        RequestHead head = request.head();
        String path = head.path();
        if (path.startsWith(Addresses.SESSION_PREFIX)) return context.notFound(request);
        for (CompatRoute compat : compatRoutes)
            if (compat.matches().test(path)) return compat.handler().answer(request);
        if (path.equals("/metrics") || path.startsWith("/health/")) return ops.answer(request);
        if (path.startsWith("/api/"))
            return withRenewedCookie(request, ExpectedRefusals.forScript(head, api.answer(request)));
        if (MultiplexedEvents.handles(head)) return multiplexedEvents.answer(request);
        Optional<Answer> routed = routes.answer(request);
        if (routed.isPresent()) return FrameSignInPages.keepingOpener(head, routed.get());
        return switch (head.method()) {
            case "GET", "HEAD" -> unknownPath(request);
            case "POST" -> refuseForm(request);
            // HAProxy's default `option httpchk` health check uses OPTIONS.
            case "OPTIONS" -> Answer.empty(204).with("Allow", METHODS);
            default ->
                ProblemResponses.of(head, 405, "method not allowed; portal pages support " + METHODS)
                        .with("Allow", METHODS);
        };
    }

    @Override
    public Answer sessionResource(Request request, Destination.SessionResource destination)
            throws IOException, InterruptedException {
        if (MultiplexedEvents.handles(request.head())) return multiplexedEvents.answer(request);
        return ExpectedRefusals.forScript(request.head(), beside.answer(request, destination));
    }

    @Override
    public Answer serviceResource(Request request, Destination.ServiceResource destination)
            throws IOException, InterruptedException {
        return beside.answer(request, destination);
    }

    @Override
    public Answer proxyError(Request request, Destination.InSession destination, ProxyFailure hindrance)
            throws InterruptedException {
        return instead.answer(request, destination, hindrance);
    }

    private Routes routes(UserPages pages) {
        return new Routes(
                List.of(
                        publicPage(
                                "/web/*",
                                request -> file(request, request.head().path().substring("/web/".length()))),
                        publicPage("/favicon.ico", request -> file(request, "favicon.svg")),
                        publicPage("/robots.txt", _ -> Answer.text(200, "User-agent: *\nDisallow: /\n")),
                        publicPage("/sign-in", signIn::show),
                        publicForm("/sign-in", signIn::signIn),
                        publicPage("/sign-out", signIn::offerSignOut),
                        publicForm("/sign-out", signIn::signOut),
                        publicPage("/invitation", invitations::show),
                        publicForm("/invitation", invitations::accept),
                        publicPage(ProviderPages.SIGN_IN + "*", providers::show),
                        publicForm(ProviderPages.SIGN_OUT + "*", providers::backChannelLogout),
                        publicPage(FrameSignInPages.PATH + "*", frameSignIn::popup),
                        publicForm(FrameSignInPages.PATH + "*", frameSignIn::redeem),
                        page("/", AccessRule.PAGE, pages::home),
                        page("/cluster", AccessRule.PAGE, pages::cluster),
                        page("/history", AccessRule.PAGE, pages::history),
                        page("/courses", AccessRule.PAGE, pages::courses),
                        page("/usage", AccessRule.PAGE, pages::usage),
                        page("/account", AccessRule.PAGE, pages::account),
                        page(UserPages.APPS + "*", AccessRule.PAGE, pages::managedApp),
                        page(PublishedPages.LIST, AccessRule.PAGE, pages::published),
                        page(PublishedPages.LIST + "/*", AccessRule.PAGE, pages::published),
                        page("/handover", AccessRule.PAGE, handOver::authorize),
                        page("/join", AccessRule.PAGE, join::show),
                        form("/join", AccessRule.PAGE, join::join),
                        page("/app/*", AccessRule.PAGE, start::open),
                        form("/app/*", AccessRule.PAGE, start::submitConsent),
                        page("/wait/*", AccessRule.PAGE, start::waiting),
                        page("/admin", AccessRule.ADMIN_PAGE, pages::administration),
                        page("/audit", AccessRule.ADMIN_PAGE, pages::audit),
                        page("/pools", AccessRule.ADMIN_PAGE, pages::pools),
                        page("/people", AccessRule.ADMIN_PAGE, pages::people)),
                this::refuse);
    }

    Routes routes() {
        return routes;
    }

    Routes routes(Destination.SessionResource destination) {
        return beside.routes(destination);
    }

    @FunctionalInterface
    private interface UserHandler {
        Answer answer(Request request, Principal principal) throws IOException, InterruptedException;
    }

    private static Row publicPage(String pattern, Handler handler) {
        return new Row(Routes.READ, pattern, AccessRule.ANYONE, handler);
    }

    private static Row publicForm(String pattern, Handler handler) {
        return new Row("POST", pattern, AccessRule.ANYONE, handler);
    }

    private Row page(String pattern, AccessRule rule, UserHandler handler) {
        return new Row(Routes.READ, pattern, rule, request -> {
            Optional<Answer> other = byOtherCookie(request);
            return other.isPresent() ? other.get() : forUser(request, handler);
        });
    }

    private Row form(String pattern, AccessRule rule, UserHandler handler) {
        return new Row("POST", pattern, rule, request -> forUser(request, handler));
    }

    private Answer forUser(Request request, UserHandler handler) throws IOException, InterruptedException {
        return withRenewedCookie(
                request, handler.answer(request, request.principal().orElseThrow()));
    }

    private Answer refuse(Request request, Denial denial) throws InterruptedException {
        RequestHead head = request.head();
        if (denial.equals(new Denial.MissingScope(Scope.USE)))
            return ProblemResponses.of(head, 403, "portal pages require a token with the scope \"use\"");
        if (head.method().equals("POST")) return refuseForm(request);
        Optional<Answer> other = byOtherCookie(request);
        if (other.isPresent()) return other.get();
        if (denial instanceof Denial.MissingScope) return context.onlyForAdministrators(request);
        return Navigation.wantsPage(head)
                ? signIn.redirectToSignIn(head)
                : ProblemResponses.of(head, 401, "authentication required; sign in first");
    }

    private Answer refuseForm(Request request) {
        int status = request.principal().isEmpty() ? 403 : 404;
        return context.refusal(request, status, "refused", "The request was refused", "Sign in and try again.");
    }

    /// Handles requests from visitors and frames, which use their own cookies. The quiet handover is also handled
    /// here, because it must never redirect to the sign-in page.
    private Optional<Answer> byOtherCookie(Request request) throws InterruptedException {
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
        Optional<Principal> visitor = context.auth()
                .visitor(head)
                .filter(it -> it.user().equals(visit.get().owner()));
        if (visitor.isPresent()) return Optional.of(handOver.authorize(request, visitor.get()));
        return new BookmarkRedirect(context)
                .ofHandover(request)
                .or(() -> Optional.of(visitorPages.redirectToApp(visit.get(), "")));
    }

    /// Redirects an unknown path to the configured default URL, because it may belong to the site that this host
    /// served before.
    private Answer unknownPath(Request request) {
        return context.settings()
                .defaultUrl()
                .<Answer>map(url -> PageWriter.redirect(302, url + Navigation.target(request.head())))
                .orElseGet(() -> context.notFound(request));
    }

    private Answer file(Request request, String name) {
        return files.serve(request.head(), name).orElseGet(() -> context.notFound(request));
    }

    /// Renews the sign-in cookie after half its lifetime, so that an active browser stays signed in.
    private Answer withRenewedCookie(Request request, Answer answer) {
        if (request.authMethod() != AuthMethod.COOKIE || !(answer instanceof Answer.Whole whole)) return answer;
        return context.auth()
                .renewCookie(request.head())
                .map(cookie -> SignInPages.withHeaders(whole, cookie))
                .orElse(whole);
    }
}
