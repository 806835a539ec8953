package org.carrel.web.page;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.auth.Auth;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Scope;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Pages;
import org.carrel.web.rest.ProblemResponses;

/// Routes all requests that Carrel handles itself: the portal's pages, the `/.carrel/` endpoints of sessions, and the
/// pages for unavailable sessions.
public final class PortalPages implements Pages {
    private static final String METHODS = "GET, HEAD, OPTIONS, POST";

    private final PageResponses responses;
    private final Optional<String> defaultUrl;
    private final Auth auth;
    private final Handler api;
    private final List<Mount> mounts;
    private final SignInPages signIn;
    private final SessionPages sessionPages;
    private final MultiplexedEvents multiplexedEvents;
    private final Routes routes;

    /// A handler, such as a compatibility API, that shares the portal's host but has its own routes and access
    /// rules.
    /// @param matches tests whether a path belongs to this handler rather than to the portal
    public record Mount(Predicate<String> matches, Handler handler) {}

    /// @param otherPages the routes of `UserPages` and of the features
    /// @param mounts the handlers that are matched first, in this order
    /// @param api the handler for `/api/`
    public PortalPages(
            PageResponses responses,
            PortalLinks links,
            SessionLookup lookup,
            Auth auth,
            SignInPages signIn,
            SessionPages sessionPages,
            List<Row> otherPages,
            List<Mount> mounts,
            Handler api) {
        this.responses = responses;
        this.defaultUrl = links.compatibility().defaultUrl();
        this.auth = auth;
        this.signIn = signIn;
        this.sessionPages = sessionPages;
        this.mounts = List.copyOf(mounts);
        this.api = api;
        multiplexedEvents = new MultiplexedEvents(links, auth, this);
        List<Row> rows = new ArrayList<>(publicRoutes(
                new ProviderPages(responses, links, signIn.providers(), signIn),
                new FrameSignInPages(
                        responses, links, lookup, auth, new VisitorPageWriter(responses.writer()), signIn)));
        rows.addAll(sessionPages.routes());
        rows.addAll(otherPages);
        routes = new Routes(rows.stream().map(this::withCookieHandling).toList(), this::refuse);
    }

    @Override
    public Answer portal(Request request) throws IOException, InterruptedException {
        RequestHead head = request.head();
        String path = head.path();
        if (path.startsWith(Addresses.SESSION_PREFIX)) return responses.notFound(request);
        for (Mount mount : mounts)
            if (mount.matches().test(path)) return mount.handler().answer(request);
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
        return ExpectedRefusals.forScript(request.head(), sessionPages.toolbar.answer(request, destination));
    }

    @Override
    public Answer serviceResource(Request request, Destination.ServiceResource destination)
            throws IOException, InterruptedException {
        return sessionPages.toolbar.answer(request, destination);
    }

    @Override
    public Answer sharedFile(Request request, String path) {
        return responses
                .writer()
                .files()
                .serveToAnyOrigin(request.head(), path)
                .orElseGet(() -> ProblemResponses.of(request.head(), 404, "resource not found"));
    }

    @Override
    public Answer proxyError(Request request, Destination.InSession destination, ProxyFailure failure)
            throws InterruptedException {
        return sessionPages.unavailable.answer(request, destination, failure);
    }

    @Override
    public Answer.Whole download(String fileName, String url, String languages) {
        String language = responses.writer().language(languages);
        return DownloadPage.of(fileName, url, language, responses.writer().messages(language));
    }

    private List<Row> publicRoutes(ProviderPages providers, FrameSignInPages frameSignIn) {
        return List.of(
                PageRoutes.publicPage(
                        "/web/*", request -> file(request, request.head().path().substring("/web/".length()))),
                PageRoutes.publicPage("/favicon.ico", request -> file(request, "favicon.svg")),
                PageRoutes.publicPage("/robots.txt", _ -> Answer.text(200, "User-agent: *\nDisallow: /\n")),
                PageRoutes.publicPage("/sign-in", signIn::show),
                PageRoutes.publicForm("/sign-in", signIn::signIn),
                PageRoutes.publicPage("/sign-out", signIn::offerSignOut),
                PageRoutes.publicForm("/sign-out", signIn::signOut),
                PageRoutes.publicPage(ProviderPages.SIGN_IN + "*", providers::show),
                PageRoutes.publicForm(ProviderPages.SIGN_OUT + "*", providers::backChannelLogout),
                PageRoutes.publicPage(FrameSignInPages.PATH + "*", frameSignIn::popup),
                PageRoutes.publicForm(FrameSignInPages.PATH + "*", frameSignIn::redeem));
    }

    Routes routes() {
        return routes;
    }

    Routes routes(Destination.SessionResource destination) {
        return sessionPages.toolbar.routes(destination);
    }

    /// Wraps a route that requires sign-in, so that its responses renew the sign-in cookie. For GET and HEAD
    /// requests, a visitor cookie or a frame cookie takes precedence over the sign-in cookie.
    private Row withCookieHandling(Row row) {
        if (row.rule() == AccessRule.ANYONE) return row;
        return new Row(row.methods(), row.pattern(), row.rule(), request -> {
            Optional<Answer> other =
                    row.methods().equals(Routes.READ) ? sessionPages.byOtherCookie(request) : Optional.empty();
            return other.isPresent()
                    ? other.get()
                    : withRenewedCookie(request, row.handler().answer(request));
        });
    }

    private Answer refuse(Request request, Denial denial) throws InterruptedException {
        RequestHead head = request.head();
        if (denial.equals(new Denial.MissingScope(Scope.USE)))
            return ProblemResponses.of(head, 403, "portal pages require a token with the scope \"use\"");
        if (head.method().equals("POST")) return refuseForm(request);
        Optional<Answer> other = sessionPages.byOtherCookie(request);
        if (other.isPresent()) return other.get();
        if (denial instanceof Denial.MissingScope) return responses.onlyForAdministrators(request);
        return Navigation.wantsPage(head)
                ? signIn.redirectToSignIn(head)
                : ProblemResponses.of(head, 401, "authentication required; sign in first");
    }

    private Answer refuseForm(Request request) {
        int status = request.principal().isEmpty() ? 403 : 404;
        return responses.refusal(
                request,
                status,
                "refused",
                "The request was refused",
                Message.of("csrf.signed-out", "Sign in and try again."));
    }

    /// If a default URL is configured, redirects an unknown path there. The path may belong to the website that
    /// this host served before Carrel.
    private Answer unknownPath(Request request) {
        return defaultUrl
                .map(url -> url + Navigation.target(request.head()))
                .or(() -> JupyterHubLinks.translate(request))
                .<Answer>map(url -> PageWriter.redirect(302, url))
                .orElseGet(() -> responses.notFound(request));
    }

    private Answer file(Request request, String name) {
        return responses.writer().files().serve(request.head(), name).orElseGet(() -> responses.notFound(request));
    }

    /// Renews the sign-in cookie after half its lifetime, so that an active browser stays signed in.
    private Answer withRenewedCookie(Request request, Answer answer) {
        if (request.authMethod() != AuthMethod.COOKIE || !(answer instanceof Answer.Whole whole)) return answer;
        return auth.renewCookie(request.head())
                .map(cookie -> SignInPages.withHeaders(whole, cookie))
                .orElse(whole);
    }
}
