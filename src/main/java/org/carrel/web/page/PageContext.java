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
import org.carrel.web.api.Me;
import org.carrel.auth.Auth;
import org.carrel.auth.ProviderSignIn;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.session.access.Admission;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.audit.Audit;
import org.carrel.session.access.HandOverCodes;
import org.carrel.cluster.History;
import org.carrel.session.access.Machines;
import org.carrel.feature.pools.service.Pools;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Problems;
import org.carrel.web.rest.SharingDesk;
import org.jspecify.annotations.Nullable;

/// What every page's handler needs: the parts, the addresses, and the pages that say no.
/// @param rules how sessions of a kind are addressed
public record PageContext(
        Starts starts,
        Sessions sessions,
        Views views,
        History history,
        AppCatalog catalogue,
        Auth auth,
        UserStatuses users,
        ProviderSignIn providers,
        HandOverCodes codes,
        Machines machines,
        Pools pools,
        Admission admission,
        Audit audit,
        SharingDesk sharing,
        Supplier<Addresses> addresses,
        Function<KindId, ProxyRules> rules,
        PortalSettings settings,
        PageWriter writer) {
    /// for what answers in a moment
    private static final Duration MOMENT = Duration.ofSeconds(1);
    /// Starts that usually take no longer are waited for.
    private static final Duration SOON = MOMENT.dividedBy(2);

    /// A page that leads on at once, as if the user had clicked on a link of ours.
    Answer.Whole onward(RequestHead head, String where) {
        String words = writer.words(head).getOrDefault("notice.next", "Continue");
        Map<String, String> places = Map.of("onward", PageWriter.escaped(where), "words", PageWriter.escaped(words));
        return writer.page(head, 200, new PageFacts.OnwardFacts(), "/web", List.of(), places);
    }

    public boolean isIsolated(Request request) {
        return addresses.get().isPortalIsolated(request.head().authority());
    }

    public String title() {
        return settings.house().branding().name();
    }

    public Me me(Request request, Principal who) {
        return new Me(
                who.user().value(),
                who.groups().stream().sorted().toList(),
                who.isAdmin(),
                auth.csrf().tokenFor(request.head()),
                users.realNameOf(who.user()).orElse(null));
    }

    String titleOf(AppId app) {
        return catalogue.find(app).map(entry -> entry.app().title()).orElse(app.value());
    }

    /// An app that other sites may show to users with an account. One that is open to visitors they show as that.
    Optional<App> embedded(String id) {
        if (!AppId.isWellFormed(id)) return Optional.empty();
        return catalogue
                .find(new AppId(id))
                .map(AppCatalog.Entry::app)
                .filter(app -> app.audience().embedding().isAllowed()
                        && app.audience().visitors().isEmpty());
    }

    /// A live or lately ended session of this very user. Others' sessions are as absent as those that never were.
    Optional<Session> own(SessionId id, Principal who) {
        return views.current().session(id).filter(it -> AccessPolicy.owns(who.user(), it, users));
    }

    /// The live session that the key's owner has under this key.
    Optional<Session> live(SessionKey key) {
        return views.current().live(key).filter(it -> AccessPolicy.owns(key.owner(), it, users));
    }

    Optional<App> appOf(Session session) {
        return catalogue.definition(session.app());
    }

    /// What was at an address of this very user that leads to nothing any more.
    /// @param portal scheme, host and port; empty on the portal itself
    /// @param web    where the static files lie for this page
    Optional<Answer.Whole> past(Request request, SessionId id, String portal, String web) throws InterruptedException {
        Optional<Principal> who = request.principal();
        if (who.isEmpty() || !Navigation.wantsPage(request.head())) return Optional.empty();
        return history.find(id)
                .filter(it -> AccessPolicy.owns(who.get().user(), it, users))
                .flatMap(session -> session.state() instanceof SessionState.Ended(var end, var _)
                        ? Optional.of(ended(request, session, end, portal, web))
                        : Optional.empty());
    }

    Answer.Whole ended(Request request, Session session, End end, String portal, String web) {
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
        return writer.everyday(request.head(), 410, facts, web);
    }

    /// One's own, or one whose user has let this one in.
    Optional<Session> mayUse(SessionId id, Principal who) {
        return own(id, who)
                .or(() -> views.current()
                        .session(id)
                        .filter(it -> it.sharing().participant(who.user()).isPresent())
                        .filter(it -> AccessPolicy.admits(who, it, appOf(it), users)));
    }

    /// What others may do in a session of this kind, by their words. To look without changing anything needs pages
    /// whose other end holds them to that, which are those that mark what is said on them.
    /// Of others nobody knows whether the session's user has programmed them. On the portal's own host such pages
    /// could do all that their visitor can do there.
    /// @return empty when they can't be shared at this address
    List<String> roles(Session session, RequestHead head) {
        boolean marked = rules.apply(session.kind()).marked().isPresent();
        if (!marked && !addresses.get().hasOwnOrigins(head.host())) return List.of();
        return Stream.of(ShareRole.VIEW, ShareRole.WORK)
                .filter(role -> role == ShareRole.WORK || marked)
                .map(ShareRole::word)
                .toList();
    }

    /// Whether its machine is silent.
    boolean isUnreachable(SessionId id) {
        View view = views.current();
        return view.session(id)
                .filter(session -> session.state().isLive())
                .flatMap(view::silentSince)
                .isPresent();
    }

    /// where a ready session is used
    String addressOf(Session session, RequestHead head) {
        return addresses.get().addressOf(session.id(), rules.apply(session.kind()), head.scheme(), head.authority());
    }

    /// Scheme, host and port of the portal. On its own host, where sessions lie in path mode, they are those of the
    /// browser.
    String portal(RequestHead head) {
        boolean isThere = addresses.get().hosts().contains(head.host());
        String authority = isThere ? head.authority() : settings.portalHost() + Addresses.portIn(head.authority());
        return head.scheme() + "://" + authority;
    }

    /// where in its session a link to an app leads
    public DeepLink landing(RequestHead head) {
        return DeepLink.of(RestartLinks.withoutSignature(head.query()), settings.wholeLinks());
    }

    /// The path and query that a link to an app asks for, relative to the session's address.
    String landingIn(Session session, RequestHead head) {
        boolean wholeQuery = appOf(session)
                .filter(app -> app.launching().hosting().wholeQuery())
                .isPresent();
        return DeepLink.of(head.query(), settings.wholeLinks() || wholeQuery).below();
    }

    static String startPath(SessionKey key) {
        String path = "/app/" + key.app();
        return key.name().equals(SessionKey.DEFAULT_NAME) ? path : path + "/" + key.name();
    }

    /// Where one like it begins: with what was chosen for it, as far as its app still offers that.
    private String againPath(Session past) {
        String chosen = catalogue
                .find(past.app())
                .map(entry -> entry.app().choices().unusual(past.chosen()))
                .map(options -> options.toString().replace(',', '&'))
                .orElse("");
        return startPath(past.key()) + (chosen.isEmpty() ? "" : "?" + chosen);
    }

    /// The same for a button on the page that was requested, which may be on the session's own origin.
    String restartPath(Session past, RequestHead head) {
        boolean isOnPortal = addresses.get().hosts().contains(head.host());
        return isOnPortal || !(past.owner() instanceof UserId)
                ? againPath(past)
                : restartLinks().sign(againPath(past), past.owner());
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

    /// On the portal: a page for people, with their menu, and problem+json for programs.
    /// @param text a sentence with the cause and the next step
    public Answer.Whole refusal(Request request, int status, String kind, String heading, String text) {
        if (!Navigation.wantsPage(request.head()) && !request.head().method().equals("POST"))
            return Problems.named(request.head(), status, kind, text);
        Me me = request.principal()
                .filter(who -> request.proof() == Request.Proof.COOKIE && who.user() instanceof UserId)
                .map(who -> me(request, who))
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

    /// Nothing begins now, but may later. Full machines are an everyday state; the other causes are failures.
    public Answer.Whole notNow(Request request, String kind, String heading, String text, Duration retryAfter) {
        long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
        NoticeFacts facts = new NoticeFacts(title(), 503, kind, heading, text, "/", "Back to your sessions", seconds);
        int status = kind.equals("full") ? ExpectedRefusals.everyday(request.head(), 503) : 503;
        return writer.page(request.head(), status, facts).with("Retry-After", Long.toString(seconds));
    }

    public Answer.Whole absent(Request request) {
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

    /// absent unless its app is a published one
    @Nullable
    List<String> appOwners(Session session) {
        return catalogue.logReaders(session).map(LogReaders::names).orElse(null);
    }

    /// of the log of the asker's session that ended by itself
    List<String> lastLines(Request request, Session session, End end) {
        Optional<LogReaders> readers = catalogue.logReaders(session);
        if (readers.isPresent()
                && request.principal().filter(readers.get()::include).isEmpty()) return List.of();
        return switch (end) {
            case End.Exited exited -> exited.lastLines();
            case End.Failed failed -> failed.lastLines();
            case End.Stopped _, End.Idle _, End.Lost _ -> List.of();
        };
    }

    /// A warm session was launched before it was begun, and a forked one is there at once: a page between would only
    /// flash.
    /// @return as it is then
    Session answering(Session begun) throws InterruptedException {
        if (!isSoonReady(begun)) return begun;
        long until = System.nanoTime() + MOMENT.toNanos();
        try (Feed<View> views = views().follow()) {
            while (System.nanoTime() < until) {
                Optional<Session> now = views.next(Duration.ofNanos(Math.max(0, until - System.nanoTime())))
                        .flatMap(view -> view.session(begun.id()))
                        // what is known of another machine may still show it as nobody's
                        .filter(known -> known.key().equals(begun.key()))
                        .filter(known -> !(known.state() instanceof SessionState.Reserved)
                                && !(known.state() instanceof SessionState.Starting));
                if (now.isPresent()) return now.get();
            }
        }
        return begun;
    }

    private boolean isSoonReady(Session begun) {
        boolean launched = begun.state() instanceof SessionState.Starting starting
                && starting.workload().isPresent();
        return launched
                || sessions()
                        .usualStart(begun.key())
                        .filter(usual -> usual.compareTo(SOON) <= 0)
                        .isPresent();
    }
}
