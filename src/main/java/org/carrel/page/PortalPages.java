package org.carrel.page;

import java.io.IOException;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.api.Me;
import org.carrel.api.UsageInfo;
import org.carrel.auth.Auth;
import org.carrel.auth.ProviderSignIn;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.http.Answer;
import org.carrel.http.Handler;
import org.carrel.http.Request;
import org.carrel.http.Request.Proof;
import org.carrel.http.RequestHead;
import org.carrel.page.PageFacts.AccountFacts;
import org.carrel.page.PageFacts.AdminFacts;
import org.carrel.page.PageFacts.AppFacts;
import org.carrel.page.PageFacts.ClusterFacts;
import org.carrel.page.PageFacts.HistoryFacts;
import org.carrel.page.PageFacts.HomeFacts;
import org.carrel.page.PageFacts.PeopleFacts;
import org.carrel.page.PageFacts.PoolsFacts;
import org.carrel.page.PageFacts.UsageFacts;
import org.carrel.port.Admission;
import org.carrel.port.Admission.Hindrance;
import org.carrel.port.AppCatalog;
import org.carrel.port.Audit;
import org.carrel.port.HandOverCodes;
import org.carrel.port.History;
import org.carrel.port.Machines;
import org.carrel.port.Pages;
import org.carrel.port.Pools;
import org.carrel.port.Publishing;
import org.carrel.port.Sessions;
import org.carrel.port.Starts;
import org.carrel.port.Views;
import org.carrel.rest.Problems;
import org.carrel.rest.SharingDesk;
import org.carrel.rest.Users;
import org.jspecify.annotations.Nullable;

/// Everything Carrel answers by itself: the portal's pages, what lies beside a session, and what is said in
/// its stead.
public final class PortalPages implements Pages {
    private static final String METHODS = "GET, HEAD, OPTIONS, POST";
    /// pages for whoever manages an app
    private static final String APPS = "/apps/";

    private final PageContext means;
    private final PublishedPages published;
    private final BrandedFiles files;
    private final Handler api;
    private final Handler ops;
    private final List<Face> faces;
    private final SignInPages signIn;
    private final InvitationPages invitations;
    private final Users users;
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
        users = parts.users();
        invitations = new InvitationPages(means, users.invitations());
        providers = new ProviderPages(means, signIn);
        published = new PublishedPages(means, parts.publishing());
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
    }

    @Override
    public Answer portal(Request request) throws IOException, InterruptedException {
        RequestHead head = request.head();
        String path = head.path();
        if (path.startsWith(Addresses.SESSIONS)) return means.absent(request);
        for (Face face : faces) if (face.knows().test(path)) return face.words().answer(request);
        if (path.equals("/metrics") || path.startsWith("/health/")) return ops.answer(request);
        if (path.startsWith("/api/")) return renewing(request, ExpectedRefusals.toScript(head, api.answer(request)));
        if (request.principal().filter(who -> !who.may(Scope.USE)).isPresent() && needsUser(path))
            return Problems.of(head, 403, "portal pages require a token with the scope \"use\"");
        if (MultiplexedEvents.areMeant(head)) return joined.answer(request);
        return switch (head.method()) {
            case "GET", "HEAD" -> FrameSignInPages.keepingOpener(head, show(request, path));
            case "POST" -> FrameSignInPages.keepingOpener(head, post(request, path));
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
    public Answer besideService(Request request, Destination.BesideService place) throws InterruptedException {
        return beside.answer(request, place);
    }

    @Override
    public Answer instead(Request request, Destination.InSession place, Hindrance hindrance)
            throws InterruptedException {
        return instead.answer(request, place, hindrance);
    }

    private Answer show(Request request, String path) throws IOException, InterruptedException {
        RequestHead head = request.head();
        if (path.startsWith("/web/")) return file(request, path.substring("/web/".length()));
        switch (path) {
            case "/sign-in" -> {
                return signIn.show(request);
            }
            case "/sign-out" -> {
                return signIn.offerSignOut(request);
            }
            case "/invitation" -> {
                return invitations.show(request);
            }
            case "/favicon.ico" -> {
                return file(request, "favicon.svg");
            }
            case "/robots.txt" -> {
                return Answer.text(200, "User-agent: *\nDisallow: /\n");
            }
            default -> {}
        }
        if (path.startsWith(ProviderPages.SIGN_IN)) return providers.show(request);
        if (path.startsWith(FrameSignInPages.PATH)) return frameSignIn.window(request);
        if (!needsUser(path)) return notHere(request);
        if (path.equals("/handover") && OriginHandoverPages.isQuiet(request)) return handOver.promiseQuietly(request);
        Optional<Answer> visit = forVisitor(request, path);
        if (visit.isPresent()) return ExpectedRefusals.toScript(head, visit.get());
        if (FramePages.areMeant(request)) return frames.portal(request);
        Optional<Principal> who = request.principal();
        if (who.isEmpty()) {
            if (!Navigation.wantsPage(head)) return Problems.of(head, 401, "authentication required; sign in first");
            return signIn.leadThere(head);
        }
        return renewing(request, forUser(request, path, who.get()));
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
        return Optional.of(
                visitor.isPresent() ? handOver.promise(request, visitor.get()) : visits.own(visit.get(), ""));
    }

    /// What was never a page of ours may be one of the site that was here before.
    private Answer notHere(Request request) {
        return means.settings()
                .defaultUrl()
                .<Answer>map(url -> PageWriter.redirect(302, url + Navigation.target(request.head())))
                .orElseGet(() -> means.absent(request));
    }

    private static boolean needsUser(String path) {
        return path.equals("/")
                || path.equals("/cluster")
                || path.equals("/admin")
                || path.equals("/pools")
                || path.equals("/usage")
                || path.equals("/history")
                || path.equals("/audit")
                || path.equals("/courses")
                || path.equals("/people")
                || path.equals("/account")
                || path.equals("/join")
                || path.equals("/handover")
                || path.startsWith("/app/")
                || path.startsWith(APPS)
                || PublishedPages.knows(path)
                || path.startsWith("/wait/");
    }

    private Answer forUser(Request request, String path, Principal who) throws InterruptedException {
        if (path.equals("/")) {
            boolean manages = means.catalogue().entries().stream()
                    .anyMatch(it -> it.app().audience().isManagedBy(who));
            return means.writer()
                    .page(
                            request.head(),
                            200,
                            new HomeFacts(means.title(), means.me(request, who), manages, published.concern(who)));
        }
        if (path.equals("/cluster")) {
            return means.writer().page(request.head(), 200, new ClusterFacts(means.title(), means.me(request, who)));
        }
        if (path.startsWith(APPS)) return managed(request, path.substring(APPS.length()), who);
        if (PublishedPages.knows(path))
            return published.show(request, who, passwordOf(who.person()), again(who.person()));
        if (path.equals("/history"))
            return means.writer()
                    .page(request.head(), 200, new HistoryFacts(means.title(), means.me(request, who), zone()));
        if (path.equals("/courses"))
            return means.writer()
                    .page(request.head(), 200, new PageFacts.CoursesFacts(means.title(), means.me(request, who)));
        if (path.equals("/usage")) {
            return means.writer()
                    .page(request.head(), 200, new UsageFacts(means.title(), means.me(request, who), zone()));
        }
        if (path.equals("/account"))
            return means.writer()
                    .page(
                            request.head(),
                            200,
                            new AccountFacts(
                                    means.title(),
                                    means.me(request, who),
                                    passwordOf(who.person()),
                                    again(who.person()),
                                    published.concern(who)));
        if (path.equals("/admin") || path.equals("/audit") || path.equals("/pools") || path.equals("/people")) {
            // the same answer as for a page that isn't there
            if (!who.isAdmin()) return means.absent(request);
            Me me = means.me(request, who);
            PageFacts pageFacts = switch (path) {
                case "/admin" -> new AdminFacts(means.title(), me);
                case "/audit" -> new PageFacts.AuditFacts(means.title(), me, zone());
                case "/people" ->
                    new PeopleFacts(
                            means.title(),
                            me,
                            users.post().isPresent(),
                            users.desk().proxies().stream()
                                    .map(ProviderId::value)
                                    .sorted()
                                    .toList(),
                            passwordOf(who.person()),
                            again(who.person()));
                default -> new PoolsFacts(means.title(), me);
            };
            return means.writer().page(request.head(), 200, pageFacts);
        }
        if (path.equals("/handover")) return handOver.promise(request, who);
        if (path.equals("/join")) return join.show(request, who);
        return path.startsWith("/wait/") ? start.waiting(request, who) : start.open(request, who);
    }

    private static String zone() {
        return UsageInfo.zone(ZoneId.systemDefault());
    }

    private Answer managed(Request request, String id, Principal who) {
        RequestHead head = request.head();
        Optional<App> managed = means.catalogue().entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.id().value().equals(id) && app.audience().isManagedBy(who))
                .findFirst();
        if (managed.isEmpty()) return means.absent(request);
        App app = managed.get();
        Optional<String> own = app.launching().published().map(it -> PublishedPages.pathOf(it.guid()));
        if (own.isPresent()) return PageWriter.redirect(302, own.get());
        String startUrl = head.scheme() + "://" + head.authority() + "/app/" + id;
        return means.writer()
                .page(
                        head,
                        200,
                        new AppFacts(
                                means.title(), means.me(request, who), id, app.title(), app.description(), startUrl));
    }

    private @Nullable String again(UserId user) {
        return users.desk()
                .user(user)
                .flatMap(RegisteredUser::subject)
                .map(subject -> subject.provider().value())
                .filter(provider -> means.providers().provider(provider).isPresent())
                .map(provider -> ProviderPages.SIGN_IN + provider + "?anew&next=")
                .orElse(null);
    }

    private String passwordOf(UserId user) {
        if (users.file().find(user).isPresent()) return "file";
        Optional<RegisteredUser> registered = users.desk().user(user);
        if (registered.filter(it -> !users.desk().mayHavePassword(it)).isPresent()) return "elsewhere";
        return registered
                        .filter(it -> it.administered().passwordHash().isEmpty())
                        .isPresent()
                ? "none"
                : "here";
    }

    private Answer post(Request request, String path) throws IOException, InterruptedException {
        if (path.equals("/sign-in")) return signIn.signIn(request);
        if (path.equals("/sign-out")) return signIn.signOut(request);
        if (path.equals("/invitation")) return invitations.accept(request);
        if (path.startsWith(FrameSignInPages.PATH)) return frameSignIn.redeem(request);
        if (path.startsWith(ProviderPages.SIGN_OUT)) return providers.signedOutThere(request);
        Optional<Principal> who = request.principal();
        if (path.equals("/join") && who.isPresent()) return renewing(request, join.join(request, who.get()));
        if (!path.startsWith("/app/") || who.isEmpty())
            return means.refusal(
                    request, who.isEmpty() ? 403 : 404, "refused", "The request was refused", "Sign in and try again.");
        return renewing(request, start.agreed(request, who.get()));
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
