package org.carrel.auth;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.config.ProviderAddresses;
import org.carrel.domain.user.ProviderId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs users in and out through identity providers to which the browser is redirected. The methods block, so call
/// them only on virtual threads.
public final class ProviderSignIn {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderSignIn.class);
    private static final String PURPOSE = "sign-in at a provider";
    /// The time allowed for one sign-in attempt, which is long enough for users to look up their password.
    static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);
    /// The maximum number of concurrent attempts per browser. Each attempt needs its own cookie.
    static final int MAX_ATTEMPTS = 5;

    private static final int MAX_CONCURRENT_CALLBACKS = 64;
    /// The only pages that may receive a confirmation token after a re-authentication. In path mode, any other page
    /// could belong to a session.
    private static final Pattern CONFIRMATION_PAGES =
            Pattern.compile("(/people|/account|/published(/[A-Za-z0-9-]+){0,4})(\\?.*)?");

    private final Map<ProviderId, RedirectProvider> providers = new LinkedHashMap<>();
    private final Signer signer;
    private final SignInService signIn;
    private final RequestAuthenticator identities;
    private final PortalCookie portal;
    private final Revocations revocations;
    private final Confirmations confirmations;
    private final InstantSource clock;
    private final SecretCipher sealer;
    private final Semaphore callbackPermits = new Semaphore(MAX_CONCURRENT_CALLBACKS);

    ProviderSignIn(
            List<RedirectProvider> providers,
            Signer signer,
            SignInService signIn,
            RequestAuthenticator identities,
            PortalCookie portal,
            Revocations revocations,
            Confirmations confirmations,
            InstantSource clock) {
        for (RedirectProvider provider : providers) this.providers.put(provider.id(), provider);
        this.signer = signer;
        this.signIn = signIn;
        this.identities = identities;
        this.portal = portal;
        this.revocations = revocations;
        this.confirmations = confirmations;
        this.clock = clock;
        sealer = new SecretCipher(signer.mac("seals refresh tokens", ""));
    }

    /// Returns the providers in the order in which the settings list them.
    public Collection<RedirectProvider> providers() {
        return providers.values();
    }

    public Optional<RedirectProvider> provider(String id) {
        return providers.values().stream()
                .filter(it -> it.id().value().equals(id))
                .findFirst();
    }

    /// @param cookies the cookies to set with the redirect
    public record Redirect(URI location, List<Header> cookies) {}

    /// Starts a sign-in attempt.
    /// @param reauthenticate whether the provider must authenticate the user again, even if the user is already
    ///     signed in at the provider
    /// @param next the page to open after the sign-in
    /// @return empty if the provider is currently unavailable; the reason is logged
    public Optional<Redirect> start(RedirectProvider provider, boolean reauthenticate, String next, RequestHead head)
            throws InterruptedException {
        URI callback = addressesFor(provider).callback();
        SignInAttempt attempt = SignInAttempt.start(provider.id(), callback, reauthenticate, next, clock.instant());
        try {
            URI location = provider.start(attempt);
            List<Header> cookies = new ArrayList<>();
            List<String> others = AuthCookies.names(head, AuthCookies.ATTEMPT);
            if (others.size() >= MAX_ATTEMPTS)
                others.forEach(name -> cookies.add(AuthCookies.clear(head.scheme(), name)));
            cookies.add(AuthCookies.set(
                    head.scheme(),
                    attemptCookieName(attempt.state()),
                    signer.sign(PURPOSE, attempt.text()),
                    ATTEMPT_TIMEOUT));
            return Optional.of(new Redirect(location, cookies));
        } catch (IOException unusable) {
            LOG.warn(
                    "identity provider is unreachable provider={} reason=\"{}\"", provider.id(), unusable.getMessage());
            return Optional.empty();
        }
    }

    private static ProviderAddresses addressesFor(RedirectProvider provider) {
        return new ProviderAddresses(provider.portal(), provider.id());
    }

    public sealed interface Finished {
        /// @param cookies the cookies of the new sign-in
        record Success(String next, List<Header> cookies) implements Finished {}

        /// The attempt has expired or was already completed, or the browser did not keep its cookie.
        record Stale() implements Finished {}

        record Busy() implements Finished {}

        /// @param reason a message that tells the user the reason and what to do
        record Refused(String next, String code, String reason) implements Finished {}

        /// The user was not authenticated. The verdict gives the reason.
        record Failed(String next, Verdict verdict) implements Finished {}
    }

    /// Completes a sign-in attempt when the browser returns from the provider.
    /// @param parameters the parameters of the callback request
    /// @param isPortalIsolated whether only Carrel's own scripts run on the portal's origin
    public Finished finish(
            RedirectProvider provider, Map<String, String> parameters, RequestHead head, boolean isPortalIsolated)
            throws IOException, InterruptedException {
        Optional<SignInAttempt> attempt = findAttempt(provider, parameters.getOrDefault("state", ""), head);
        if (attempt.isEmpty()) return new Finished.Stale();
        if (!callbackPermits.tryAcquire()) return new Finished.Busy();
        try {
            return completeAttempt(provider, attempt.get(), parameters, head, isPortalIsolated);
        } finally {
            callbackPermits.release();
        }
    }

    /// Returns the header that clears an attempt's cookie. Send it regardless of the attempt's outcome.
    /// @param state the state parameter of the callback request
    public Optional<Header> clearAttemptCookie(String state, RequestHead head) {
        return Secrets.isWellFormed(state)
                ? Optional.of(AuthCookies.clear(head.scheme(), attemptCookieName(state)))
                : Optional.empty();
    }

    private static String attemptCookieName(String state) {
        return AuthCookies.ATTEMPT + state.substring(0, 12);
    }

    private Optional<SignInAttempt> findAttempt(RedirectProvider provider, String state, RequestHead head) {
        if (!Secrets.isWellFormed(state)) return Optional.empty();
        return AuthCookies.find(head, attemptCookieName(state))
                .one()
                .flatMap(value -> signer.verify(PURPOSE, value))
                .flatMap(SignInAttempt::parse)
                .filter(it -> Secrets.constantTimeEquals(it.state(), state))
                .filter(it -> it.provider().equals(provider.id()))
                .filter(it -> clock.instant().isBefore(it.startedAt().plus(ATTEMPT_TIMEOUT)));
    }

    private Finished completeAttempt(
            RedirectProvider provider,
            SignInAttempt attempt,
            Map<String, String> parameters,
            RequestHead head,
            boolean isPortalIsolated)
            throws IOException, InterruptedException {
        Verdict verdict = provider.finish(attempt, parameters);
        // In path mode an app's script could open this sign-in in a window and read the confirmation.
        if (isPortalIsolated && verdict instanceof Verdict.Unconfirmed(var accepted) && accepted.isPresent())
            verdict = accepted.get();
        if (!(verdict instanceof Verdict.Authenticated vouched)) {
            LOG.warn("sign-in refused from={} by={} cause={}", head.remote().getHostAddress(), provider.id(), verdict);
            signIn.auditFailure(verdict instanceof Verdict.Unreachable, head);
            return new Finished.Failed(attempt.next(), verdict);
        }
        return switch (signIn.acceptClaims(
                vouched.claims(), vouched.refreshToken().map(sealer::encrypt), head)) {
            case Enrolled.Accepted(var account) -> {
                Optional<String> mark = mark(attempt, vouched);
                Header hint = providerCookie(attempt, vouched, head);
                // If another tab has signed in meanwhile, keep that sign-in, so that its connections stay open.
                if (!attempt.forceReauthentication() && isSignedIn(account, mark, head))
                    yield new Finished.Success(attempt.next(), List.of(hint));
                String signInId = identities.nextSignInId(account, mark, head);
                List<Header> cookies = List.of(hint, portal.issue(account, signInId, head.scheme()));
                // The confirmation goes in the URL fragment, which browsers never send to a server.
                String confirmed = attempt.forceReauthentication()
                                && CONFIRMATION_PAGES.matcher(attempt.next()).matches()
                        ? "#confirmed="
                                + confirmations
                                        .issue(signInId, isPortalIsolated)
                                        .text()
                        : "";
                yield new Finished.Success(attempt.next() + confirmed, cookies);
            }
            case Enrolled.Refused(var code, var reason) -> new Finished.Refused(attempt.next(), code, reason);
        };
    }

    private static Optional<String> mark(SignInAttempt attempt, Verdict.Authenticated vouched) {
        return vouched.session().map(it -> ProviderSession.mark(attempt.provider(), it));
    }

    private static Header providerCookie(SignInAttempt attempt, Verdict.Authenticated vouched, RequestHead head) {
        String value = attempt.provider() + "." + vouched.hint();
        return AuthCookies.set(head.scheme(), AuthCookies.PROVIDER, value, PortalCookie.MAX_SIGN_IN_AGE);
    }

    private boolean isSignedIn(Account account, Optional<String> mark, RequestHead head) {
        return identities
                .verifyPortalCookie(head)
                .filter(it -> it.account().equals(account))
                .filter(it -> ProviderSession.markOf(it.signedIn().login()).equals(mark))
                .isPresent();
    }

    /// Returns, for each provider, a lookup of the current status of its users. Refresh tokens are stored encrypted
    /// with a key that only this cluster's nodes have.
    public Map<ProviderId, SubjectLookup> lookups() {
        Map<ProviderId, SubjectLookup> lookups = new HashMap<>();
        providers.forEach((id, provider) -> lookups.put(id, unsealing(provider)));
        return lookups;
    }

    private SubjectLookup unsealing(RedirectProvider provider) {
        return (subject, refreshToken) -> switch (provider.find(subject, refreshToken.flatMap(sealer::decrypt))) {
            case SubjectLookup.Status.Active(var claims, var next, var accessToken) ->
                new SubjectLookup.Status.Active(claims, next.map(sealer::encrypt), accessToken);
            case SubjectLookup.Status other -> other;
        };
    }

    /// Returns the URL at which the browser also signs out at the identity provider.
    public Optional<URI> signOutUrl(RequestHead head) throws InterruptedException {
        String[] known =
                AuthCookies.find(head, AuthCookies.PROVIDER).one().orElse("").split("\\.", 2);
        Optional<RedirectProvider> provider = provider(known[0]);
        if (provider.isEmpty() || known.length != 2) return Optional.empty();
        try {
            return provider.get().signOut(known[1], addressesFor(provider.get()).signedOut());
        } catch (IOException unreachable) {
            LOG.warn(
                    "could not sign the user out at the identity provider; the user"
                            + " is signed out of Carrel only provider={} reason=\"{}\"",
                    known[0],
                    unreachable.getMessage());
            return Optional.empty();
        }
    }

    /// Handles a back-channel logout, with which a provider reports that a user's session there has ended. All
    /// gateways then reject the Carrel sign-ins that came from that session.
    /// @return whether the logout token was accepted
    public boolean handleBackChannelLogout(RedirectProvider provider, String logoutToken)
            throws IOException, InterruptedException {
        String session;
        try {
            session = provider.verifyLogoutToken(logoutToken);
        } catch (IOException invalid) {
            LOG.warn(
                    "rejected an invalid back-channel logout request provider={} reason=\"{}\"",
                    provider.id(),
                    invalid.getMessage());
            return false;
        }
        revocations.revoke(ProviderSession.mark(provider.id(), session));
        LOG.info("the identity provider signed a user out provider={}", provider.id());
        return true;
    }
}
