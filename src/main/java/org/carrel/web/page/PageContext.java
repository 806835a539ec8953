package org.carrel.web.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.Auth;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.session.access.Admission;
import org.carrel.session.access.HandOverCodes;
import org.carrel.session.access.Machines;
import org.carrel.web.api.Me;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.rest.ProblemResponses;
import org.carrel.web.rest.SharingService;
import org.jspecify.annotations.Nullable;

/// The dependencies, URL builders and error pages that all page handlers share.
/// @param rules returns the proxy rules that determine the URLs of a kind's sessions
public record PageContext(
        Starts starts,
        Sessions sessions,
        Views views,
        History history,
        AppCatalog catalog,
        Auth auth,
        UserStatuses users,
        ProviderSignIn providers,
        HandOverCodes codes,
        Machines machines,
        Pools pools,
        Admission admission,
        Audit audit,
        SharingService sharing,
        Supplier<Addresses> addresses,
        Function<KindId, ProxyRules> rules,
        PortalSettings settings,
        PageWriter writer) {
    /// How long a request waits for a session that is about to become ready.
    private static final Duration READY_WAIT = Duration.ofSeconds(1);
    /// A request waits for a session only if the app typically starts within this time.
    private static final Duration FAST_START = READY_WAIT.dividedBy(2);

    /// Returns a page that redirects immediately, so that the browser treats the next request as coming from the
    /// portal.
    Answer.Whole redirectPage(RequestHead head, String where) {
        String label = writer.messages(head).getOrDefault("notice.next", "Continue");
        Map<String, String> placeholders =
                Map.of("onward", PageWriter.escapeHtml(where), "words", PageWriter.escapeHtml(label));
        return writer.page(head, 200, new PageFacts.OnwardFacts(), "/web", List.of(), placeholders);
    }

    public boolean isIsolated(Request request) {
        return addresses.get().isPortalIsolated(request.head().authority());
    }

    public String title() {
        return settings.liveBranding().branding().name();
    }

    public Me me(Request request, Principal principal) {
        return new Me(
                principal.user().value(),
                principal.groups().stream().sorted().toList(),
                principal.isAdmin(),
                auth.csrf().tokenFor(request.head()),
                users.realNameOf(principal.user()).orElse(null));
    }

    String titleOf(AppId app) {
        return catalog.find(app).map(entry -> entry.app().title()).orElse(app.value());
    }

    /// Finds an app that other sites may embed for signed-in users. Apps that are open to visitors are excluded,
    /// because they are embedded in visitor mode.
    Optional<App> findEmbeddableApp(String id) {
        if (!AppId.isWellFormed(id)) return Optional.empty();
        return catalog.find(new AppId(id))
                .map(AppCatalog.Entry::app)
                .filter(app -> app.audience().embedding().isAllowed()
                        && app.audience().visitors().isEmpty());
    }

    /// Finds a live or recently ended session that the user owns. Other users' sessions are treated as nonexistent.
    Optional<Session> findOwnSession(SessionId id, Principal principal) {
        return views.current().session(id).filter(it -> AccessPolicy.owns(principal.user(), it, users));
    }

    /// The live session that the key's owner has under this key.
    Optional<Session> findLiveSession(SessionKey key) {
        return views.current().live(key).filter(it -> AccessPolicy.owns(key.owner(), it, users));
    }

    Optional<App> appOf(Session session) {
        return catalog.definition(session.app());
    }

    /// Returns the "session ended" page if the history contains this session and the user owned it.
    /// @param portal the portal's origin, or an empty string on the portal itself
    /// @param web the base path of the static files
    Optional<Answer.Whole> pastSessionPage(Request request, SessionId id, String portal, String web)
            throws InterruptedException {
        Optional<Principal> principal = request.principal();
        if (principal.isEmpty() || !Navigation.wantsPage(request.head())) return Optional.empty();
        return history.find(id)
                .filter(it -> AccessPolicy.owns(principal.get().user(), it, users))
                .flatMap(session -> session.state() instanceof SessionState.Ended(var end, var _)
                        ? Optional.of(endedPage(request, session, end, portal, web))
                        : Optional.empty());
    }

    Answer.Whole endedPage(Request request, Session session, End end, String portal, String web) {
        EndedFacts facts = new EndedFacts(
                title(),
                titleOf(session.app()),
                end.sentence(),
                session.state() instanceof SessionState.Ended ended ? ended.at() : null,
                lastLines(request, session, end),
                appOwners(session),
                portal + restartPath(session, request.head()),
                portal + "/",
                session.owner().value());
        return writer.statusPage(request.head(), 410, facts, web);
    }

    /// Finds a session that the user owns or has joined as a participant.
    Optional<Session> findUsableSession(SessionId id, Principal principal) {
        return findOwnSession(id, principal)
                .or(() -> views.current()
                        .session(id)
                        .filter(it -> it.sharing().participant(principal.user()).isPresent())
                        .filter(it -> AccessPolicy.admits(principal, it, appOf(it), users)));
    }

    /// Returns the names of the roles with which the session can be shared.
    ///
    /// View-only access requires a kind whose messages are marked, so that the app's server can enforce it. The
    /// pages of other kinds may contain the owner's code, which on the portal's host could act with a participant's
    /// permissions. Those kinds can be shared only on their own origins.
    /// @return an empty list if the session cannot be shared on this host
    List<String> sharingRoles(Session session, RequestHead head) {
        boolean marked = rules.apply(session.kind()).marked().isPresent();
        if (!marked && !addresses.get().hasOwnOrigins(head.host())) return List.of();
        return Stream.of(ShareRole.VIEW, ShareRole.WORK)
                .filter(role -> role == ShareRole.WORK || marked)
                .map(ShareRole::word)
                .toList();
    }

    /// Returns whether the session's node is unreachable.
    boolean isUnreachable(SessionId id) {
        View view = views.current();
        return view.session(id)
                .filter(session -> session.state().isLive())
                .flatMap(view::unreachableSince)
                .isPresent();
    }

    /// Returns the URL of a ready session.
    String addressOf(Session session, RequestHead head) {
        return addresses.get().addressOf(session.id(), rules.apply(session.kind()), head.scheme(), head.authority());
    }

    /// Returns the portal's origin. On a portal host, which also serves path mode sessions, this is the request's
    /// origin.
    String portalOrigin(RequestHead head) {
        boolean isPortalHost = addresses.get().hosts().contains(head.host());
        String authority = isPortalHost ? head.authority() : settings.portalHost() + Addresses.portIn(head.authority());
        return head.scheme() + "://" + authority;
    }

    /// Returns the location within the session that the requested app link points to.
    public DeepLink deepLink(RequestHead head) {
        return DeepLink.of(RestartLinks.withoutSignature(head.query()), settings.wholeLinks());
    }

    /// The path and query that a link to an app asks for, relative to the session's address.
    String deepLinkPath(Session session, RequestHead head) {
        boolean wholeQuery = appOf(session)
                .filter(app -> app.launching().hosting().wholeQuery())
                .isPresent();
        return DeepLink.of(head.query(), settings.wholeLinks() || wholeQuery).relativeUrl();
    }

    static String startPath(SessionKey key) {
        String path = "/app/" + key.app();
        return key.name().equals(SessionKey.DEFAULT_NAME) ? path : path + "/" + key.name();
    }

    /// Returns the path that starts a similar session, with the same options if the app still offers them.
    private String startPathWithOptions(Session past) {
        String chosen = catalog.find(past.app())
                .map(entry -> entry.app().choices().withoutDefaults(past.chosen()))
                .map(options -> options.toString().replace(',', '&'))
                .orElse("");
        return startPath(past.key()) + (chosen.isEmpty() ? "" : "?" + chosen);
    }

    /// Returns the path for a restart button. The path is signed if the button is shown on the session's own
    /// origin.
    String restartPath(Session past, RequestHead head) {
        boolean isOnPortal = addresses.get().hosts().contains(head.host());
        return isOnPortal || !(past.owner() instanceof UserId)
                ? startPathWithOptions(past)
                : restartLinks().sign(startPathWithOptions(past), past.owner());
    }

    RestartLinks restartLinks() {
        return new RestartLinks(auth.signer(), InstantSource.system());
    }

    static String waitPath(SessionId id) {
        return "/wait/" + id;
    }

    static String signInPath(String next) {
        return "/sign-in?next=" + encoded(next);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /// Returns an error from the portal: a page with the user's menu for browsers, or problem+json for other
    /// clients.
    /// @param text a sentence with the cause and the next step
    public Answer.Whole refusal(Request request, int status, String kind, String heading, String text) {
        if (!Navigation.wantsPage(request.head()) && !request.head().method().equals("POST"))
            return ProblemResponses.withCode(request.head(), status, kind, text);
        Me me = request.principal()
                .filter(principal ->
                        request.authMethod() == Request.AuthMethod.COOKIE && principal.user() instanceof UserId)
                .map(principal -> me(request, principal))
                .orElse(null);
        NoticeFacts facts = new NoticeFacts(
                title(), status, kind, heading, text, "/", "Back to your sessions", null, null, List.of(), me);
        return writer.page(request.head(), status, facts);
    }

    Answer.Whole notice(
            Request request,
            int status,
            String kind,
            String heading,
            String text,
            String nextUrl,
            String nextText,
            String web) {
        NoticeFacts facts = new NoticeFacts(title(), status, kind, heading, text, nextUrl, nextText, null);
        return writer.page(request.head(), status, facts, web);
    }

    /// Returns a page that asks the user to try again later. Full servers count as a normal state, and other causes
    /// count as failures.
    public Answer.Whole tryLaterPage(Request request, String kind, String heading, String text, Duration retryAfter) {
        long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
        NoticeFacts facts = new NoticeFacts(title(), 503, kind, heading, text, "/", "Back to your sessions", seconds);
        int status = kind.equals("full") ? ExpectedRefusals.navigationStatus(request.head(), 503) : 503;
        return writer.page(request.head(), status, facts).with("Retry-After", Long.toString(seconds));
    }

    public Answer.Whole notFound(Request request) {
        return refusal(
                request,
                404,
                "not-found",
                "Page not found",
                "This page or session does not exist, or it belongs to another user.");
    }

    Answer.Whole onlyForAdministrators(Request request) {
        return refusal(request, 403, "admins-only", "Access denied", "Only administrators can open this page.");
    }

    /// Returns the owners of the session's app, or null if it is not a published app.
    @Nullable
    List<String> appOwners(Session session) {
        return catalog.logReaders(session).map(LogReaders::names).orElse(null);
    }

    /// Returns the last log lines of a session that exited or failed, if the user may read them.
    List<String> lastLines(Request request, Session session, End end) {
        Optional<LogReaders> readers = catalog.logReaders(session);
        if (readers.isPresent()
                && request.principal().filter(readers.get()::include).isEmpty()) return List.of();
        return switch (end) {
            case End.Exited exited -> exited.lastLines();
            case End.Failed failed -> failed.lastLines();
            case End.Stopped _, End.Idle _, End.Lost _ -> List.of();
        };
    }

    /// Waits briefly for a session that is about to be ready, such as a warm or forked session, so that the waiting
    /// page does not flash.
    /// @return the session's state after the wait
    Session awaitFastStart(Session started) throws InterruptedException {
        if (!isSoonReady(started)) return started;
        long until = System.nanoTime() + READY_WAIT.toNanos();
        try (Feed<View> views = views().follow()) {
            while (System.nanoTime() < until) {
                Optional<Session> now = views.next(Duration.ofNanos(Math.max(0, until - System.nanoTime())))
                        .flatMap(view -> view.session(started.id()))
                        // The view of another node may still show the session as unclaimed.
                        .filter(known -> known.key().equals(started.key()))
                        .filter(known -> !(known.state() instanceof SessionState.Reserved)
                                && !(known.state() instanceof SessionState.Starting));
                if (now.isPresent()) return now.get();
            }
        }
        return started;
    }

    private boolean isSoonReady(Session started) {
        boolean launched = started.state() instanceof SessionState.Starting starting
                && starting.workload().isPresent();
        return launched
                || sessions()
                        .typicalStartTime(started.key())
                        .filter(typical -> typical.compareTo(FAST_START) <= 0)
                        .isPresent();
    }
}
