package org.carrel.web.page;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.auth.Auth;
import org.carrel.auth.Csrf;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.ProxySignIn;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.auth.SignInService.Outcome;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.web.page.PageFacts.SignInFacts;
import org.carrel.web.page.PageFacts.SignOutFacts;
import org.carrel.web.rest.ProblemResponses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/sign-in` and `/sign-out`.
public record SignInPages(PageResponses responses, SessionActions actions, Auth auth, ProviderSignIn providers) {
    private static final Logger LOG = LoggerFactory.getLogger(SignInPages.class);
    /// The suggested delay before retrying when the user directory is unreachable.
    static final Duration UNREACHABLE_RETRY_DELAY = Duration.ofSeconds(15);

    /// The query parameter that Carrel adds to a sign-in redirect if the authenticating proxy sent no user name
    /// with the original request.
    private static final String UNNAMED = "unnamed";

    /// Redirects to the sign-in page from a page that requires authentication.
    Answer.Whole redirectToSignIn(RequestHead head) {
        String target = PortalLinks.signInPath(Navigation.target(head));
        return PageWriter.redirect(302, auth.proxySignIn().isIdentityMissing(head) ? target + "&" + UNNAMED : target);
    }

    Answer show(Request request) throws IOException, InterruptedException {
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        if (Navigation.isCrossOrigin(request.head())) next = DeepLink.requiringConsent(next);
        if (request.principal().isPresent() && request.authMethod() == AuthMethod.COOKIE) {
            Optional<String> header = request.parameters().containsKey(UNNAMED)
                    ? auth.proxySignIn().identityHeader(request.head())
                    : Optional.empty();
            return header.isPresent()
                    ? proxyMisconfigured(request, next, header.get())
                    : PageWriter.redirect(302, next);
        }
        boolean out = request.parameters().containsKey("out");
        // Do not automatically sign in a user who has just signed out.
        Optional<Answer> known = out ? Optional.empty() : signInByProxy(request, next);
        if (known.isPresent()) return known.get();
        return form(request, 200, next, "", out ? "signed-out" : "", "");
    }

    /// Shows an error for a reverse proxy that sends the user name only with requests to `/sign-in`. A redirect to
    /// `next` would loop forever, because that page would redirect back to `/sign-in`.
    private Answer proxyMisconfigured(Request request, String next, String header) {
        return responses.notice(
                request,
                500,
                "proxy",
                "The reverse proxy for this portal is misconfigured",
                Message.plain("The proxy identifies you on requests to /sign-in, but not on requests to "
                        + next.split("\\?", 2)[0]
                        + ". Contact an administrator. The proxy must authenticate users on"
                        + " every path of this host. It must also send the header " + header
                        + " with each request. In nginx, put the `auth_…` and `proxy_set_header " + header
                        + "` lines in the `location /` block."),
                next,
                "/web");
    }

    /// Signs in a user whom a reverse proxy has authenticated, without showing the form.
    private Optional<Answer> signInByProxy(Request request, String next) throws IOException, InterruptedException {
        RequestHead head = request.head();
        if (!head.method().equals("GET") || Navigation.isPrefetch(head)) return Optional.empty();
        return auth.proxySignIn().attempt(head).map(attempt -> switch (attempt) {
            case ProxySignIn.Attempt.Success(var cookie) -> withHeaders(PageWriter.redirect(302, next), cookie);
            case ProxySignIn.Attempt.Refused(var messageKey, var reason) ->
                form(request, 403, next, "", messageKey, reason);
        });
    }

    Answer signIn(Request request) throws IOException, InterruptedException {
        Optional<Message> foreign = Csrf.checkOrigin(request.head());
        if (foreign.isPresent())
            return responses.refusal(
                    request,
                    403,
                    "refused",
                    "Sign-in failed",
                    Message.of("csrf.sign-in", "Use this portal's own sign-in page: {why}", foreign.get()));
        Optional<FormFields> form = FormFields.read(request);
        if (form.isEmpty())
            return form(request, 400, "/", "", "form", "The sign-in form was incomplete or invalid; try again");
        String next = SafePath.orRoot(form.get().field("next"));
        String user = form.get().field("user");
        return switch (auth.signIn().attempt(user, form.get().field("password"), request)) {
            case Outcome.Success(var account) ->
                withHeaders(PageWriter.redirect(303, next), auth.nextSignInCookie(account, request.head()));
            case Outcome.InvalidCredentials() ->
                form(
                        request,
                        ExpectedRefusals.navigationStatus(request.head(), 401),
                        next,
                        user,
                        "wrong",
                        "Incorrect user name or password");
            case Outcome.Throttled(var left) ->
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
                        "This password only confirms sensitive changes; sign in with your organization's account");
            case Outcome.Blocked(var restriction) ->
                form(request, 403, next, user, restriction.code(), restriction.message());
            case Outcome.Refused(var messageKey, var reason) -> form(request, 403, next, user, messageKey, reason);
            case Outcome.Unreachable() ->
                form(
                        request,
                        503,
                        next,
                        user,
                        "silent",
                        "The user directory is not responding; try again",
                        Optional.of(UNREACHABLE_RETRY_DELAY));
        };
    }

    /// Shows a page that asks the user to confirm the sign-out. A GET request must not sign the user out by itself.
    Answer offerSignOut(Request request) {
        Optional<Me> me = request.principal().map(principal -> responses.me(request, principal));
        return me.isPresent() || auth.userToSignOut(request.head()).isPresent()
                ? responses.page(request, new SignOutFacts(responses.title(), me.orElse(null)))
                : PageWriter.redirect(302, "/sign-in?out");
    }

    Answer signOut(Request request) throws IOException, InterruptedException {
        boolean script = request.head().header(ApiProtocol.CSRF_HEADER).isPresent();
        boolean hasValidCookie = request.authMethod() == AuthMethod.COOKIE;
        Optional<Owner> who = request.principal().map(Principal::user).or(() -> auth.userToSignOut(request.head()));
        if (hasValidCookie || (request.principal().isEmpty() && who.isPresent())) {
            Optional<Message> objection;
            // An expired cookie has no CSRF token, but an editor may still use its sign-in (ADR 151).
            if (!hasValidCookie) objection = Csrf.checkOrigin(request.head());
            else if (script) objection = auth.csrf().checkRequest(request);
            else objection = auth.csrf().checkForm(request, FormFields.readField(request, "csrf"));
            if (objection.isPresent())
                return script
                        ? ProblemResponses.withCode(request.head(), 403, "not-meant", objection.get())
                        : responses.refusal(request, 403, "refused", "Sign-out failed", objection.get());
            auth.signOut(request.head());
            if (who.orElse(null) instanceof UserId user)
                actions.sharing().leaveAll(user, actions.views().current(), request.head());
            who.ifPresent(user -> {
                actions.audit()
                        .note(Entry.of(EventType.SIGN_OUT, user, Entry.OK).withRequest(request.head()));
                LOG.info(
                        "user signed out user={} request={}",
                        user,
                        request.head().id());
            });
        }
        Optional<URI> target =
                providers.signOutUrl(request.head()).or(() -> auth.proxySignIn().signOutUrl(request.head()));
        Answer.Whole answer;
        if (script) answer = target.map(SignInPages::next).orElseGet(() -> Answer.empty(204));
        else
            answer = target.map(where -> responses.redirectPage(request.head(), where.toString()))
                    .orElseGet(() -> PageWriter.redirect(303, "/sign-in?out"));
        return withHeaders(answer, auth.clearCookies(request.head()));
    }

    /// Returns a JSON response that tells the page's script which URL to open after the sign-out.
    private static Answer.Whole next(URI target) {
        return Answer.json(200, Json.bytes(Map.of("next", target.toString())));
    }

    private Answer.Whole form(Request request, int status, String next, String user, String problem, String message) {
        return form(request, status, next, user, problem, message, Optional.empty());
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
                responses.title(),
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

    /// Shows the sign-in page again after a sign-in at a provider has failed.
    /// @param problem the key in the message bundle
    /// @param message the same message in English
    /// @param clocks the provider's time and the local time, if they differ too much
    Answer.Whole providerError(
            Request request,
            int status,
            String next,
            RedirectProvider provider,
            String problem,
            String message,
            Optional<Verdict.ClocksDiffer> clocks) {
        SignInFacts facts = new SignInFacts(
                responses.title(),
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

    /// Renders the sign-in page. The HTML already contains the identity providers' buttons and any error message,
    /// so that the page works without JavaScript.
    private Answer.Whole page(Request request, int status, SignInFacts facts) {
        String providers = facts.providers().stream()
                .map(it -> "<a class=\"button plain whole\" href=\"" + PageWriter.escapeHtml(it.url()) + "\">"
                        + PageWriter.escapeHtml(it.title()) + "</a>")
                .collect(Collectors.joining("\n"));
        String message = Optional.ofNullable(facts.message())
                .map(it -> "<p class=\"alert\">" + PageWriter.escapeHtml(it) + "</p>")
                .orElse("");
        Map<String, String> placeholders =
                Map.of("providers", providers, "message", message, "next", PageWriter.escapeHtml(facts.next()));
        return responses.writer().page(request.head(), status, facts, "/web", List.of(), placeholders);
    }

    private List<SignInFacts.Provider> providers(RequestHead head, String next) {
        String query = "?next=" + PortalLinks.encoded(next);
        return Stream.concat(
                        auth.proxySignIn().title(head).stream()
                                .map(title -> new SignInFacts.Provider(title, "/sign-in" + query)),
                        providers.providers().stream()
                                .map(it -> new SignInFacts.Provider(
                                        it.title(), it.portal() + ProviderPages.SIGN_IN + it.id() + query)))
                .toList();
    }

    public static Answer.Whole withHeaders(Answer.Whole answer, Header header) {
        return answer.with(header.name(), header.value());
    }

    static Answer.Whole withHeaders(Answer.Whole answer, List<Header> headers) {
        Answer.Whole more = answer;
        for (Header header : headers) more = withHeaders(more, header);
        return more;
    }
}
