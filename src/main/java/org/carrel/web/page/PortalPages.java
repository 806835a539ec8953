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
import org.carrel.base.http.Request.Proof;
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
import org.carrel.feature.users.Users;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.HandOverCodes;
import org.carrel.session.access.Machines;
import org.carrel.session.access.Pages;
import org.carrel.web.rest.Problems;
import org.carrel.web.rest.SharingDesk;

/// Everything Carrel answers by itself: the portal's pages, what lies beside a session, and what is said in
/// its stead.
public final class PortalPages implements Pages {
    private static final String METHODS = "GET, HEAD, OPTIONS, POST";

    private final PageContext means;

    private final BrandedFiles files;
    private final Handler api;
    private final Handler ops;
    private final List<Face> faces;
    private final SignInPages signIn;
    private final InvitationPages invitations;

    private final ProviderPages providers;
    private final StartPages start;
    private final JoinPages join;
    private final OriginHandoverPages handOver;
    private final SessionBarPages beside;
    private final SessionUnavailablePages instead;
    private final VisitorPages visits;
    private final FramePages frames;
    private final FrameSignInPages frameSignIn;
    private final MultiplexedEvents joined;
    private final Routes routes;

    /// @param users whom no file names
    /// @param providers where people sign in, too
    /// @param codes for sessions of all nodes
    /// @param machines whose origin their users are handed over to, too
    /// @param rules how sessions of a kind are addressed
    /// @param api   answers below `/api/`
    /// @param ops   answers `/metrics` and `/health/…`
    /// @param faces asked first
    public record Parts(
            Starts starts,
            Sessions sessions,
            Views views,
            History history,
            AppCatalog catalogue,
            Publishing publishing,
            Auth auth,
            Users users,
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
            List<Face> faces,
            PortalSettings settings) {}

    /// The words of another system, on the portal's host.
    /// @param knows a path that is its own and none of ours
    public record Face(Predicate<String> knows, Handler words) {}

    public PortalPages(Parts parts) {
        StaticFiles loaded = StaticFiles.load();
        files = new BrandedFiles(loaded, parts.settings().house());
        means = new PageContext(
                parts.starts(),
                parts.sessions(),
                parts.views(),
                parts.history(),
                parts.catalogue(),
                parts.auth(),
                parts.statuses(),
                parts.providers(),
                parts.codes(),
                parts.machines(),
                parts.pools(),
                parts.admission(),
                parts.audit(),
                new SharingDesk(parts.sessions(), parts.audit()),
                parts.addresses(),
                parts.rules(),
                parts.settings(),
                new PageWriter(loaded, files, parts.addresses(), parts.settings()));
        api = parts.api();
        ops = parts.ops();
        faces = List.copyOf(parts.faces());
        signIn = new SignInPages(means);

        invitations = new InvitationPages(means, parts.users().invitations());
        providers = new ProviderPages(means, signIn);

        start = new StartPages(means);
        join = new JoinPages(means);
        VisitorPageWriter plain = new VisitorPageWriter(means.writer());
        visits = new VisitorPages(means, plain);
        handOver = new OriginHandoverPages(means, visits);
        beside = new SessionBarPages(means, files, handOver);
        frames = new FramePages(means, plain, visits, handOver);
        frameSignIn = new FrameSignInPages(means, plain, signIn);
        instead = new SessionUnavailablePages(means, handOver, visits, frames);
        joined = new MultiplexedEvents(means, this);
        routes = routes(new UserPages(means, parts.users(), new PublishedPages(means, parts.publishing())));
    }

    @Override
    public Answer portal(Request request) throws IOException, InterruptedException {
        RequestHead head = request.head();
        String path = head.path();
        if (path.startsWith(Addresses.SESSIONS)) return means.absent(request);
        for (Face face : faces) if (face.knows().test(path)) return face.words().answer(request);
        if (path.equals("/metrics") || path.startsWith("/health/")) return ops.answer(request);
        if (path.startsWith("/api/")) return renewing(request, ExpectedRefusals.toScript(head, api.answer(request)));
        if (MultiplexedEvents.areMeant(head)) return joined.answer(request);
        Optional<Answer> routed = routes.answer(request);
        if (routed.isPresent()) return FrameSignInPages.keepingOpener(head, routed.get());
        return switch (head.method()) {
            case "GET", "HEAD" -> notHere(request);
            case "POST" -> refuseForm(request);
            // HAProxy's plain `option httpchk` asks so whether somebody is here
            case "OPTIONS" -> Answer.empty(204).with("Allow", METHODS);
            default ->
                Problems.of(head, 405, "method not allowed; portal pages support " + METHODS)
                        .with("Allow", METHODS);
        };
    }

    @Override
    public Answer beside(Request request, Destination.Beside place) throws IOException, InterruptedException {
        if (MultiplexedEvents.areMeant(request.head())) return joined.answer(request);
        return ExpectedRefusals.toScript(request.head(), beside.answer(request, place));
    }

    @Override
    public Answer besideService(Request request, Destination.BesideService place)
            throws IOException, InterruptedException {
        return beside.answer(request, place);
    }

    @Override
    public Answer instead(Request request, Destination.InSession place, Hindrance hindrance)
            throws InterruptedException {
        return instead.answer(request, place, hindrance);
    }

    private Routes routes(UserPages pages) {
        return new Routes(
                List.of(
                        open(
                                "/web/*",
                                request -> file(request, request.head().path().substring("/web/".length()))),
                        open("/favicon.ico", request -> file(request, "favicon.svg")),
                        open("/robots.txt", _ -> Answer.text(200, "User-agent: *\nDisallow: /\n")),
                        open("/sign-in", signIn::show),
                        openForm("/sign-in", signIn::signIn),
                        open("/sign-out", signIn::offerSignOut),
                        openForm("/sign-out", signIn::signOut),
                        open("/invitation", invitations::show),
                        openForm("/invitation", invitations::accept),
                        open(ProviderPages.SIGN_IN + "*", providers::show),
                        openForm(ProviderPages.SIGN_OUT + "*", providers::signedOutThere),
                        open(FrameSignInPages.PATH + "*", frameSignIn::window),
                        openForm(FrameSignInPages.PATH + "*", frameSignIn::redeem),
                        page("/", AccessRule.PAGE, pages::home),
                        page("/cluster", AccessRule.PAGE, pages::cluster),
                        page("/history", AccessRule.PAGE, pages::history),
                        page("/courses", AccessRule.PAGE, pages::courses),
                        page("/usage", AccessRule.PAGE, pages::usage),
                        page("/account", AccessRule.PAGE, pages::account),
                        page(UserPages.APPS + "*", AccessRule.PAGE, pages::managedApp),
                        page(PublishedPages.LIST, AccessRule.PAGE, pages::published),
                        page(PublishedPages.LIST + "/*", AccessRule.PAGE, pages::published),
                        page("/handover", AccessRule.PAGE, handOver::promise),
                        page("/join", AccessRule.PAGE, join::show),
                        form("/join", AccessRule.PAGE, join::join),
                        page("/app/*", AccessRule.PAGE, start::open),
                        form("/app/*", AccessRule.PAGE, start::agreed),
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

    Routes routes(Destination.Beside place) {
        return beside.routes(place);
    }

    @FunctionalInterface
    private interface UserHandler {
        Answer answer(Request request, Principal who) throws IOException, InterruptedException;
    }

    private static Row open(String pattern, Handler handler) {
        return new Row(Routes.READ, pattern, AccessRule.ANYONE, handler);
    }

    private static Row openForm(String pattern, Handler handler) {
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
        return renewing(request, handler.answer(request, request.principal().orElseThrow()));
    }

    private Answer refuse(Request request, Denial denial) throws InterruptedException {
        RequestHead head = request.head();
        if (denial.equals(new Denial.MissingScope(Scope.USE)))
            return Problems.of(head, 403, "portal pages require a token with the scope \"use\"");
        if (head.method().equals("POST")) return refuseForm(request);
        Optional<Answer> other = byOtherCookie(request);
        if (other.isPresent()) return other.get();
        if (denial instanceof Denial.MissingScope) return means.onlyForAdministrators(request);
        return Navigation.wantsPage(head)
                ? signIn.leadThere(head)
                : Problems.of(head, 401, "authentication required; sign in first");
    }

    private Answer refuseForm(Request request) {
        int status = request.principal().isEmpty() ? 403 : 404;
        return means.refusal(request, status, "refused", "The request was refused", "Sign in and try again.");
    }

    /// Visitors and embedded apps have cookies of their own, which these pages check. The quiet hand-over also comes
    /// first, because it must never lead to the sign-in page.
    private Optional<Answer> byOtherCookie(Request request) throws InterruptedException {
        String path = request.head().path();
        if (path.equals("/handover") && OriginHandoverPages.isQuiet(request))
            return Optional.of(handOver.promiseQuietly(request));
        Optional<Answer> visit = forVisitor(request, path);
        if (visit.isPresent()) return Optional.of(ExpectedRefusals.toScript(request.head(), visit.get()));
        return FramePages.areMeant(request) ? Optional.of(frames.portal(request)) : Optional.empty();
    }

    /// What somebody without an account may open: apps for visitors, and the way to their own session of one. Within
    /// others' pages everybody is a visitor to such an app.
    private Optional<Answer> forVisitor(Request request, String path) throws InterruptedException {
        RequestHead head = request.head();
        if (path.startsWith("/app/"))
            return request.principal().isEmpty() || Navigation.isFrame(head) ? visits.open(request) : Optional.empty();
        String id = request.parameters().getOrDefault("session", "");
        if (!path.equals("/handover") || !SessionId.isWellFormed(id)) return Optional.empty();
        Optional<Session> visit = visits.visit(new SessionId(id));
        if (visit.isEmpty()) return Optional.empty();
        Optional<Principal> visitor = means.auth()
                .visitor(head)
                .filter(it -> it.user().equals(visit.get().owner()));
        if (visitor.isPresent()) return Optional.of(handOver.promise(request, visitor.get()));
        return new BookmarkRedirect(means).ofHandover(request).or(() -> Optional.of(visits.own(visit.get(), "")));
    }

    /// What was never a page of ours may be one of the site that was here before.
    private Answer notHere(Request request) {
        return means.settings()
                .defaultUrl()
                .<Answer>map(url -> PageWriter.redirect(302, url + Navigation.target(request.head())))
                .orElseGet(() -> means.absent(request));
    }

    private Answer file(Request request, String name) {
        return files.answer(request.head(), name).orElseGet(() -> means.absent(request));
    }

    /// A browser in use stays signed in: past half its life the cookie is replaced.
    private Answer renewing(Request request, Answer answer) {
        if (request.proof() != Proof.COOKIE || !(answer instanceof Answer.Whole whole)) return answer;
        return means.auth()
                .renewed(request.head())
                .map(cookie -> SignInPages.with(whole, cookie))
                .orElse(whole);
    }
}
