package org.carrel.web.page;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Json;
import org.carrel.auth.Csrf;
import org.carrel.auth.ProxySignIn;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.auth.SignIn.Outcome;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.SignInFacts;
import org.carrel.web.page.PageFacts.SignOutFacts;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.web.rest.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/sign-in` and `/sign-out`.
public final class SignInPages {
    private static final Logger LOG = LoggerFactory.getLogger(SignInPages.class);
    /// until somebody who wasn't heard may be asked again
    static final Duration SILENCE = Duration.ofSeconds(15);

    /// The proxy that signed this browser in named nobody at the page that led here.
    private static final String UNNAMED = "unnamed";

    private final PageContext means;

    public SignInPages(PageContext means) {
        this.means = means;
    }

    /// From a page that only users may see.
    Answer.Whole leadThere(RequestHead head) {
        String there = PageContext.signInPath(Navigation.target(head));
        return PageWriter.redirect(302, means.auth().proxySignIn().isUnnamed(head) ? there + "&" + UNNAMED : there);
    }

    Answer show(Request request) throws IOException, InterruptedException {
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        if (Navigation.fromElsewhere(request.head())) next = DeepLink.askingFirst(next);
        if (request.principal().isPresent() && request.proof() == Proof.COOKIE) {
            Optional<String> header = request.parameters().containsKey(UNNAMED)
                    ? means.auth().proxySignIn().naming(request.head())
                    : Optional.empty();
            return header.isPresent() ? namedHereOnly(request, next, header.get()) : PageWriter.redirect(302, next);
        }
        boolean out = request.parameters().containsKey("out");
        // who has just signed out isn't signed in again unasked
        Optional<Answer> known = out ? Optional.empty() : byProxy(request, next);
        if (known.isPresent()) return known.get();
        return form(request, 200, next, "", out ? "signed-out" : "", "", Optional.empty());
    }

    /// That page would lead back here, for ever.
    private Answer namedHereOnly(Request request, String next, String header) {
        return means.notice(
                request,
                500,
                "proxy",
                "The reverse proxy for this portal is misconfigured",
                "The proxy identifies you on requests to /sign-in, but not on requests to " + next.split("\\?", 2)[0]
                        + ". Contact an administrator. The proxy must authenticate users on"
                        + " every path of this host. It must also send the header " + header
                        + " with each request. In nginx, put the `auth_…` and `proxy_set_header " + header
                        + "` lines in the `location /` block.",
                next,
                "Try again",
                "/web");
    }

    /// Whoever has signed in at a proxy in front doesn't see the form.
    private Optional<Answer> byProxy(Request request, String next) throws IOException, InterruptedException {
        RequestHead head = request.head();
        if (!head.method().equals("GET") || Navigation.isAhead(head)) return Optional.empty();
        return means.auth().proxySignIn().attempt(head).map(attempt -> switch (attempt) {
            case ProxySignIn.Attempt.Welcome(var cookie) -> with(PageWriter.redirect(302, next), cookie);
            case ProxySignIn.Attempt.Refused(var word, var why) ->
                form(request, 403, next, "", word, why, Optional.empty());
        });
    }

    Answer signIn(Request request) throws IOException, InterruptedException {
        Optional<String> foreign = Csrf.foreign(request.head());
        if (foreign.isPresent())
            return means.refusal(
                    request, 403, "refused", "Sign-in failed", "Use this portal's own sign-in page: " + foreign.get());
        Optional<FormFields> form = FormFields.read(request);
        if (form.isEmpty())
            return form(
                    request,
                    400,
                    "/",
                    "",
                    "form",
                    "The sign-in form was incomplete or invalid; try again",
                    Optional.empty());
        String next = SafePath.orRoot(form.get().field("next"));
        String user = form.get().field("user");
        return switch (means.auth().signIn().attempt(user, form.get().field("password"), request.head())) {
            case Outcome.Welcome(var account) -> {
                // whoever was signed in here before is out: a sign-in is never continued as somebody else
                means.auth().signOut(request.head());
                yield with(PageWriter.redirect(303, next), means.auth().welcome(account, request.head()));
            }
            case Outcome.Wrong() ->
                form(
                        request,
                        ExpectedRefusals.everyday(request.head(), 401),
                        next,
                        user,
                        "wrong",
                        "Incorrect user name or password",
                        Optional.empty());
            case Outcome.Wait(var left) ->
                form(request, 429, next, user, "wait", "Too many sign-in attempts; try again later", Optional.of(left));
            case Outcome.Busy(var left) ->
                form(
                        request,
                        503,
                        next,
                        user,
                        "busy",
                        "Too many users are signing in right now; try again",
                        Optional.of(left));
            case Outcome.ConfirmsOnly _ ->
                form(
                        request,
                        403,
                        next,
                        "",
                        "confirms-only",
                        "This password only confirms sensitive changes; sign in with your organization's account",
                        Optional.empty());
            case Outcome.Barred(var bar) ->
                form(request, 403, next, user, bar.word(), bar.sentence(), Optional.empty());
            case Outcome.Refused(var word, var why) -> form(request, 403, next, user, word, why, Optional.empty());
            case Outcome.Unreachable() ->
                form(
                        request,
                        503,
                        next,
                        user,
                        "silent",
                        "The user directory is not responding; try again",
                        Optional.of(SILENCE));
        };
    }

    /// A page with the button: a GET alone signs nobody out.
    Answer offerSignOut(Request request) {
        return request.principal()
                .<Answer>map(who -> means.writer()
                        .page(request.head(), 200, new SignOutFacts(means.title(), means.me(request, who))))
                .orElseGet(() -> PageWriter.redirect(302, "/sign-in?out"));
    }

    Answer signOut(Request request) throws IOException, InterruptedException {
        boolean script = request.head().header(ApiWords.CSRF_HEADER).isPresent();
        if (request.proof() == Proof.COOKIE) {
            Optional<String> objection = script
                    ? means.auth().csrf().objection(request)
                    : means.auth()
                            .csrf()
                            .objectionToForm(
                                    request,
                                    FormFields.read(request)
                                            .map(it -> it.field("csrf"))
                                            .orElse(""));
            if (objection.isPresent())
                return script
                        ? Problems.named(request.head(), 403, "not-meant", objection.get())
                        : means.refusal(request, 403, "refused", "Sign-out failed", objection.get());
            means.auth().signOut(request.head());
            if (request.principal().map(Principal::user).orElse(null) instanceof UserId user)
                means.sharing().leaveAll(user, means.views().current(), request.head());
            request.principal()
                    .ifPresent(who -> means.audit()
                            .note(Entry.of(What.SIGN_OUT, who.user(), Entry.OK).asked(request.head())));
            request.principal()
                    .ifPresent(who -> LOG.info(
                            "user signed out user={} request={}",
                            who.user(),
                            request.head().id()));
        }
        Optional<URI> there = means.providers()
                .wayOut(request.head())
                .or(() -> means.auth().proxySignIn().wayOut(request.head()));
        Answer.Whole answer;
        if (script) answer = there.map(SignInPages::next).orElseGet(() -> Answer.empty(204));
        else
            answer = there.map(where -> means.onward(request.head(), where.toString()))
                    .orElseGet(() -> PageWriter.redirect(303, "/sign-in?out"));
        return with(answer, means.auth().signedOut(request.head()));
    }

    /// Where our script goes in the end.
    private static Answer.Whole next(URI there) {
        return Answer.json(200, Json.bytes(Map.of("next", there.toString())));
    }

    private Answer.Whole form(
            Request request,
            int status,
            String next,
            String user,
            String problem,
            String message,
            Optional<Duration> retryAfter) {
        Optional<Long> seconds =
                retryAfter.map(it -> Math.max(1, it.plusMillis(999).toSeconds()));
        SignInFacts facts = new SignInFacts(
                means.title(),
                next,
                user.isEmpty() || user.length() > 64 ? null : user,
                problem.isEmpty() ? null : problem,
                message.isEmpty() ? null : message,
                seconds.orElse(null),
                providers(request.head(), next),
                null,
                null,
                null);
        Answer.Whole page = page(request, status, facts);
        return seconds.isPresent() ? page.with("Retry-After", seconds.get().toString()) : page;
    }

    /// The page again, after nobody could be signed in at a provider.
    /// @param problem a word of the bundle
    /// @param message the same as an English sentence
    /// @param clocks  its time and ours, where they are the problem
    Answer.Whole notByProvider(
            Request request,
            int status,
            String next,
            RedirectProvider provider,
            String problem,
            String message,
            Optional<Verdict.ClocksDiffer> clocks) {
        SignInFacts facts = new SignInFacts(
                means.title(),
                next,
                null,
                problem,
                message,
                null,
                providers(request.head(), next),
                provider.title(),
                clocks.map(Verdict.ClocksDiffer::theirs).orElse(null),
                clocks.map(Verdict.ClocksDiffer::ours).orElse(null));
        return page(request, status, facts);
    }

    /// Without JavaScript a browser shows only what the markup has.
    private Answer.Whole page(Request request, int status, SignInFacts facts) {
        String providers = facts.providers().stream()
                .map(it -> "<a class=\"button plain whole\" href=\"" + PageWriter.escaped(it.url()) + "\">"
                        + PageWriter.escaped(it.title()) + "</a>")
                .collect(Collectors.joining("\n"));
        String message = Optional.ofNullable(facts.message())
                .map(it -> "<p class=\"alert\">" + PageWriter.escaped(it) + "</p>")
                .orElse("");
        Map<String, String> places =
                Map.of("providers", providers, "message", message, "next", PageWriter.escaped(facts.next()));
        return means.writer().page(request.head(), status, facts, "/web", List.of(), places);
    }

    private List<SignInFacts.Provider> providers(RequestHead head, String next) {
        String query = "?next=" + PageContext.encoded(next);
        return Stream.concat(
                        means.auth().proxySignIn().title(head).stream()
                                .map(title -> new SignInFacts.Provider(title, "/sign-in" + query)),
                        means.providers().providers().stream()
                                .map(it -> new SignInFacts.Provider(
                                        it.title(), it.portal() + ProviderPages.SIGN_IN + it.id() + query)))
                .toList();
    }

    public static Answer.Whole with(Answer.Whole answer, Header header) {
        return answer.with(header.name(), header.value());
    }

    static Answer.Whole with(Answer.Whole answer, List<Header> headers) {
        Answer.Whole more = answer;
        for (Header header : headers) more = with(more, header);
        return more;
    }
}
