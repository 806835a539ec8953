package org.carrel.web.page;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.ProviderSignIn.Finished;
import org.carrel.auth.ProviderSignIn.Redirect;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.route.SafePath;

/// Handles sign-ins through an identity provider. `/sign-in/<provider>` redirects to the provider, and the browser
/// returns to `/sign-in/<provider>/callback`. The provider reports sign-outs to `/sign-out/<provider>`.
record ProviderPages(PageResponses responses, PortalLinks links, ProviderSignIn providers, SignInPages signIn) {
    static final String SIGN_IN = "/sign-in/";
    static final String SIGN_OUT = "/sign-out/";
    private static final String CALLBACK = "/callback";

    Answer show(Request request) throws IOException, InterruptedException {
        String rest = request.head().path().substring(SIGN_IN.length());
        boolean isCallback = rest.endsWith(CALLBACK);
        Optional<RedirectProvider> provider =
                providers.provider(isCallback ? rest.substring(0, rest.length() - CALLBACK.length()) : rest);
        if (provider.isEmpty()) return responses.notFound(request);
        // A prefetch would consume the single-use authorization code.
        if (!request.head().method().equals("GET") || Navigation.isPrefetch(request.head())) return Answer.empty(204);
        return isCallback ? finish(request, provider.get()) : start(request, provider.get());
    }

    private Answer start(Request request, RedirectProvider provider) throws InterruptedException {
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        if (Navigation.isCrossOrigin(request.head())) next = DeepLink.requiringConsent(next);
        boolean reauthenticate = request.parameters().containsKey("anew");
        if (!reauthenticate && request.principal().isPresent() && request.authMethod() == AuthMethod.COOKIE)
            return PageWriter.redirect(302, next);
        Optional<Redirect> redirect = providers.start(provider, reauthenticate, next, request.head());
        return redirect.isPresent()
                ? SignInPages.withHeaders(
                        PageWriter.redirect(302, redirect.get().location().toString()),
                        redirect.get().cookies())
                : providerUnreachable(request, next, provider);
    }

    private Answer finish(Request request, RedirectProvider provider) throws IOException, InterruptedException {

        Answer.Whole answer = switch (providers.finish(
                provider, request.parameters(), request.head(), links.isIsolated(request))) {
            case Finished.Success(var next, var cookies) ->
                SignInPages.withHeaders(responses.redirectPage(request.head(), next), cookies);
            // Another tab may have completed the sign-in.
            case Finished.Stale() when request.principal().isPresent() -> responses.redirectPage(request.head(), "/");
            case Finished.Stale() ->
                signInError(
                        request,
                        400,
                        "/",
                        provider,
                        "stale",
                        "The sign-in timed out, or your browser blocks cookies; try again");
            case Finished.Busy() ->
                signInError(
                        request,
                        503,
                        "/",
                        provider,
                        "provider-busy",
                        "Too many users are signing in right now; try again");
            case Finished.Refused(var next, var messageKey, var reason) ->
                signInError(request, 403, next, provider, messageKey, reason);
            case Finished.Failed(var next, var verdict) -> failed(request, next, provider, verdict);
        };
        return SignInPages.withHeaders(
                answer,
                providers
                        .clearAttemptCookie(request.parameters().getOrDefault("state", ""), request.head())
                        .map(List::of)
                        .orElse(List.of()));
    }

    private Answer.Whole failed(Request request, String next, RedirectProvider provider, Verdict verdict) {
        return switch (verdict) {
            case Verdict.Unreachable _ -> providerUnreachable(request, next, provider);
            case Verdict.Declined _ ->
                signInError(
                        request,
                        403,
                        next,
                        provider,
                        "declined",
                        "Sign-in at " + provider.title() + " failed; try again, or ask the provider's"
                                + " administrator whether you have access to this portal");
            case Verdict.NotAllowed _ ->
                signInError(
                        request,
                        403,
                        next,
                        provider,
                        "not-allowed",
                        "Your account at " + provider.title() + " is not allowed to use this portal; sign in with"
                                + " another account, or contact an administrator");
            case Verdict.Unconfirmed _ ->
                signInError(
                        request,
                        403,
                        next,
                        provider,
                        "unconfirmed",
                        provider.title() + " cannot confirm that you signed in again; ask an administrator"
                                + " for a link to set a confirmation password");
            case Verdict.ClocksDiffer clocks ->
                signIn.providerError(
                        request,
                        503,
                        next,
                        provider,
                        "clocks",
                        "The clocks do not match: the time is " + clocks.theirs() + " at " + provider.title() + " but "
                                + clocks.ours()
                                + " on this server; an administrator must correct whichever clock is wrong",
                        Optional.of(clocks));
            case Verdict.Refused _, Verdict.Authenticated _ ->
                signInError(
                        request,
                        502,
                        next,
                        provider,
                        "unfit",
                        "The response from " + provider.title() + " is invalid; contact an administrator");
        };
    }

    private Answer.Whole providerUnreachable(Request request, String next, RedirectProvider provider) {
        return signInError(
                request,
                503,
                next,
                provider,
                "provider-silent",
                provider.title() + " is not responding; try again later");
    }

    private Answer.Whole signInError(
            Request request, int status, String next, RedirectProvider provider, String problem, String message) {
        return signIn.providerError(request, status, next, provider, problem, message, Optional.empty());
    }

    /// Handles OpenID Connect Back-Channel Logout 1.0. The request comes from the identity provider's server, not
    /// from a browser. It is authenticated by a signed token instead of a cookie.
    Answer backChannelLogout(Request request) throws IOException, InterruptedException {
        Optional<RedirectProvider> provider =
                providers.provider(request.head().path().substring(SIGN_OUT.length()));
        if (provider.isEmpty()) return responses.notFound(request);
        String token = FormFields.readField(request, "logout_token");
        return Answer.empty(providers.handleBackChannelLogout(provider.get(), token) ? 200 : 400)
                .with("Cache-Control", "no-store");
    }
}
