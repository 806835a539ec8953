package org.carrel.web.page;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.ProviderSignIn.Finished;
import org.carrel.auth.ProviderSignIn.Leading;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.domain.route.SafePath;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;

/// `/sign-in/<provider>` leads there, `/sign-in/<provider>/callback` is where the browser comes back, and
/// `/sign-out/<provider>` is where the provider itself says that somebody signed out.
final class ProviderPages {
    static final String SIGN_IN = "/sign-in/";
    static final String SIGN_OUT = "/sign-out/";
    private static final String CALLBACK = "/callback";

    private final PageContext means;
    private final SignInPages signIn;

    ProviderPages(PageContext means, SignInPages signIn) {
        this.means = means;
        this.signIn = signIn;
    }

    Answer show(Request request) throws IOException, InterruptedException {
        String rest = request.head().path().substring(SIGN_IN.length());
        boolean back = rest.endsWith(CALLBACK);
        Optional<RedirectProvider> provider =
                means.providers().provider(back ? rest.substring(0, rest.length() - CALLBACK.length()) : rest);
        if (provider.isEmpty()) return means.absent(request);
        // a look ahead would use up the code with which the browser comes back
        if (!request.head().method().equals("GET") || Navigation.isAhead(request.head())) return Answer.empty(204);
        return back ? finish(request, provider.get()) : begin(request, provider.get());
    }

    private Answer begin(Request request, RedirectProvider provider) throws InterruptedException {
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        if (Navigation.fromElsewhere(request.head())) next = DeepLink.askingFirst(next);
        boolean anew = request.parameters().containsKey("anew");
        if (!anew && request.principal().isPresent() && request.proof() == Proof.COOKIE)
            return PageWriter.redirect(302, next);
        Optional<Leading> leading = means.providers().begin(provider, anew, next, request.head());
        return leading.isPresent()
                ? SignInPages.with(
                        PageWriter.redirect(302, leading.get().there().toString()),
                        leading.get().cookies())
                : silent(request, next, provider);
    }

    private Answer finish(Request request, RedirectProvider provider) throws IOException, InterruptedException {

        Answer.Whole answer = switch (means.providers()
                .finish(provider, request.parameters(), request.head(), means.isIsolated(request))) {
            case Finished.Welcome(var next, var cookies) ->
                SignInPages.with(means.onward(request.head(), next), cookies);
            // another tab may have finished it
            case Finished.Stale() when request.principal().isPresent() -> means.onward(request.head(), "/");
            case Finished.Stale() ->
                again(
                        request,
                        400,
                        "/",
                        provider,
                        "stale",
                        "The sign-in timed out, or your browser blocks cookies; try again");
            case Finished.Busy() ->
                again(
                        request,
                        503,
                        "/",
                        provider,
                        "provider-busy",
                        "Too many users are signing in right now; try again");
            case Finished.Refused(var next, var word, var why) -> again(request, 403, next, provider, word, why);
            case Finished.Failed(var next, var verdict) -> failed(request, next, provider, verdict);
        };
        return SignInPages.with(
                answer,
                means.providers()
                        .used(request.parameters().getOrDefault("state", ""), request.head())
                        .map(List::of)
                        .orElse(List.of()));
    }

    private Answer.Whole failed(Request request, String next, RedirectProvider provider, Verdict verdict) {
        return switch (verdict) {
            case Verdict.Unreachable _ -> silent(request, next, provider);
            case Verdict.Declined _ ->
                again(
                        request,
                        403,
                        next,
                        provider,
                        "declined",
                        "Sign-in at " + provider.title() + " failed; try again, or ask the provider's"
                                + " administrator whether you have access to this portal");
            case Verdict.NotAllowed _ ->
                again(
                        request,
                        403,
                        next,
                        provider,
                        "not-allowed",
                        "Your account at " + provider.title() + " is not allowed to use this portal; sign in with"
                                + " another account, or contact an administrator");
            case Verdict.Unconfirmed _ ->
                again(
                        request,
                        403,
                        next,
                        provider,
                        "unconfirmed",
                        provider.title() + " cannot confirm that you signed in again; ask an administrator"
                                + " for a link to set a confirmation password");
            case Verdict.ClocksDiffer clocks ->
                signIn.notByProvider(
                        request,
                        503,
                        next,
                        provider,
                        "clocks",
                        "The clocks do not match: the time is " + clocks.theirs() + " at " + provider.title() + " but "
                                + clocks.ours()
                                + " on this server; an administrator must correct whichever clock is wrong",
                        Optional.of(clocks));
            case Verdict.Refused _, Verdict.Vouched _ ->
                again(
                        request,
                        502,
                        next,
                        provider,
                        "unfit",
                        "The response from " + provider.title() + " is invalid; contact an administrator");
        };
    }

    private Answer.Whole silent(Request request, String next, RedirectProvider provider) {
        return again(
                request,
                503,
                next,
                provider,
                "provider-silent",
                provider.title() + " is not responding; try again later");
    }

    private Answer.Whole again(
            Request request, int status, String next, RedirectProvider provider, String problem, String message) {
        return signIn.notByProvider(request, status, next, provider, problem, message, Optional.empty());
    }

    /// By the provider's own server, without a cookie: what it sends is signed (OpenID Connect Back-Channel Logout
    /// 1.0).
    Answer signedOutThere(Request request) throws IOException, InterruptedException {
        Optional<RedirectProvider> provider =
                means.providers().provider(request.head().path().substring(SIGN_OUT.length()));
        if (provider.isEmpty()) return means.absent(request);
        String token =
                FormFields.read(request).map(it -> it.field("logout_token")).orElse("");
        return Answer.empty(means.providers().ended(provider.get(), token) ? 200 : 400)
                .with("Cache-Control", "no-store");
    }
}
