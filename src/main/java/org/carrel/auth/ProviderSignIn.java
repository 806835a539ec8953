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
import org.carrel.auth.SignedIdentities.Proven;
import org.carrel.config.ProviderAddresses;
import org.carrel.domain.user.ProviderId;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs people in who prove at a provider who they are, and out there too. Blocks: virtual threads only.
public final class ProviderSignIn {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderSignIn.class);
    private static final String PURPOSE = "sign-in at a provider";
    /// for who looks for their password
    static final Duration PATIENCE = Duration.ofMinutes(10);
    /// of one browser at once, because each has a cookie
    static final int ATTEMPTS_MOST = 5;

    private static final int FINISHING_MOST = 64;
    /// The pages that ask for a confirmation. No other page gets one, because in path mode it may be a session's.
    private static final Pattern CONFIRMED =
            Pattern.compile("(/people|/account|/published(/[A-Za-z0-9-]+){0,4})(\\?.*)?");

    private final Map<ProviderId, RedirectProvider> providers = new LinkedHashMap<>();
    private final Signer signer;
    private final SignIn signIn;
    private final SignedIdentities identities;
    private final PortalCookie portal;
    private final Revocations revocations;
    private final Confirmations confirmations;
    private final InstantSource clock;
    private final Sealer sealer;
    private final Semaphore places = new Semaphore(FINISHING_MOST);

    ProviderSignIn(
            List<RedirectProvider> providers,
            Signer signer,
            SignIn signIn,
            SignedIdentities identities,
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
        sealer = new Sealer(signer.mac("seals refresh tokens", ""));
    }

    /// in the order of the settings
    public Collection<RedirectProvider> providers() {
        return providers.values();
    }

    public Optional<RedirectProvider> provider(String id) {
        return providers.values().stream()
                .filter(it -> it.id().value().equals(id))
                .findFirst();
    }

    /// @param cookies for the browser
    public record Leading(URI there, List<Header> cookies) {}

    /// @param anew the provider asks who it is, also somebody who is signed in there
    /// @param next where to go in the end
    /// @return empty when the provider can't be used just now; the log says why
    public Optional<Leading> begin(RedirectProvider provider, boolean anew, String next, RequestHead head)
            throws InterruptedException {
        URI callback = ours(provider).callback();
        SignInAttempt attempt = SignInAttempt.begin(provider.id(), callback, anew, next, clock.instant());
        try {
            URI there = provider.begin(attempt);
            List<Header> cookies = new ArrayList<>();
            List<String> others = AuthCookies.names(head, AuthCookies.ATTEMPT);
            if (others.size() >= ATTEMPTS_MOST)
                others.forEach(name -> cookies.add(AuthCookies.clear(head.scheme(), name)));
            cookies.add(AuthCookies.set(
                    head.scheme(), cookie(attempt.state()), signer.sign(PURPOSE, attempt.text()), PATIENCE));
            return Optional.of(new Leading(there, cookies));
        } catch (IOException unusable) {
            LOG.warn(
                    "identity provider is unreachable provider={} because=\"{}\"",
                    provider.id(),
                    unusable.getMessage());
            return Optional.empty();
        }
    }

    private static ProviderAddresses ours(RedirectProvider provider) {
        return new ProviderAddresses(provider.portal(), provider.id());
    }

    public sealed interface Finished {
        /// @param cookies of the new sign-in
        record Welcome(String next, List<Header> cookies) implements Finished {}

        /// It took too long, was finished before, or the browser kept no cookie.
        record Stale() implements Finished {}

        record Busy() implements Finished {}

        /// @param why a sentence with the next step
        record Refused(String next, String word, String why) implements Finished {}

        /// nobody was let in, as the provider's verdict says
        record Failed(String next, Verdict verdict) implements Finished {}
    }

    /// @param parameters with which the browser came back
    /// @param isPortalIsolated whether only Carrel's own scripts run on the portal's origin
    public Finished finish(
            RedirectProvider provider, Map<String, String> parameters, RequestHead head, boolean isPortalIsolated)
            throws IOException, InterruptedException {
        Optional<SignInAttempt> attempt = attempt(provider, parameters.getOrDefault("state", ""), head);
        if (attempt.isEmpty()) return new Finished.Stale();
        if (!places.tryAcquire()) return new Finished.Busy();
        try {
            return finished(provider, attempt.get(), parameters, head, isPortalIsolated);
        } finally {
            places.release();
        }
    }

    /// To be cleared whatever came of it.
    /// @param state with which the browser came back
    public Optional<Header> used(String state, RequestHead head) {
        return Secrets.isWellFormed(state)
                ? Optional.of(AuthCookies.clear(head.scheme(), cookie(state)))
                : Optional.empty();
    }

    private static String cookie(String state) {
        return AuthCookies.ATTEMPT + state.substring(0, 12);
    }

    private Optional<SignInAttempt> attempt(RedirectProvider provider, String state, RequestHead head) {
        if (!Secrets.isWellFormed(state)) return Optional.empty();
        return AuthCookies.find(head, cookie(state))
                .one()
                .flatMap(value -> signer.verify(PURPOSE, value))
                .flatMap(SignInAttempt::parse)
                .filter(it -> Secrets.same(it.state(), state))
                .filter(it -> it.provider().equals(provider.id()))
                .filter(it -> clock.instant().isBefore(it.began().plus(PATIENCE)));
    }

    private Finished finished(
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
        if (!(verdict instanceof Verdict.Vouched vouched)) {
            LOG.warn("sign-in refused from={} by={} cause={}", head.remote().getHostAddress(), provider.id(), verdict);
            signIn.failed(verdict instanceof Verdict.Unreachable, head);
            return new Finished.Failed(attempt.next(), verdict);
        }
        return switch (signIn.vouched(vouched.claims(), vouched.refreshToken().map(sealer::seal), head)) {
            case Enrolled.As(var account) -> {
                String login = revocations.newSignInId(account.user(), mark(attempt, vouched));
                List<Header> cookies = cookies(account, attempt, vouched, login, head);
                // behind #, which browsers send to nobody
                String confirmed = attempt.anew()
                                && CONFIRMED.matcher(attempt.next()).matches()
                        ? "#confirmed="
                                + confirmations.give(login, isPortalIsolated).text()
                        : "";
                yield new Finished.Welcome(attempt.next() + confirmed, cookies);
            }
            case Enrolled.Refused(var word, var why) -> new Finished.Refused(attempt.next(), word, why);
        };
    }

    private static Optional<String> mark(SignInAttempt attempt, Verdict.Vouched vouched) {
        return vouched.session().map(it -> ProviderSession.mark(attempt.provider(), it));
    }

    /// @param login the new one
    private List<Header> cookies(
            Account account, SignInAttempt attempt, Verdict.Vouched vouched, String login, RequestHead head)
            throws IOException {
        List<Header> cookies = new ArrayList<>();
        cookies.add(AuthCookies.set(
                head.scheme(), AuthCookies.PROVIDER, attempt.provider() + "." + vouched.hint(), PortalCookie.LONGEST));
        Optional<String> mark = mark(attempt, vouched);
        Optional<Proven> before = identities.provenOnPortal(head);
        // another tab signed in meanwhile: what is open there stays open
        if (!attempt.anew()
                && before.filter(it -> it.account().equals(account))
                        .filter(it ->
                                ProviderSession.markOf(it.signedIn().login()).equals(mark))
                        .isPresent()) return cookies;
        if (before.isPresent()) revocations.revoke(before.get().signedIn().login());
        cookies.add(portal.begin(account, login, head.scheme()));
        return cookies;
    }

    /// What became of those who signed in. Their refresh tokens are kept sealed, by a key that only nodes of this
    /// cluster have.
    public Map<ProviderId, SubjectLookup> lookups() {
        Map<ProviderId, SubjectLookup> lookups = new HashMap<>();
        providers.forEach((id, provider) -> lookups.put(id, unsealing(provider)));
        return lookups;
    }

    private SubjectLookup unsealing(RedirectProvider provider) {
        return (subject, refreshToken) -> switch (provider.find(subject, refreshToken.flatMap(sealer::open))) {
            case SubjectLookup.Status.Active(var claims, var next, var accessToken) ->
                new SubjectLookup.Status.Active(claims, next.map(sealer::seal), accessToken);
            case SubjectLookup.Status other -> other;
        };
    }

    /// Where a browser that signs out here ends its sign-in at the provider, too.
    public Optional<URI> wayOut(RequestHead head) throws InterruptedException {
        String[] known =
                AuthCookies.find(head, AuthCookies.PROVIDER).one().orElse("").split("\\.", 2);
        Optional<RedirectProvider> provider = provider(known[0]);
        if (provider.isEmpty() || known.length != 2) return Optional.empty();
        try {
            return provider.get().signOut(known[1], ours(provider.get()).signedOut());
        } catch (IOException silent) {
            LOG.warn(
                    "could not sign the user out at the identity provider; the user"
                            + " is signed out of Carrel only provider={} because=\"{}\"",
                    known[0],
                    silent.getMessage());
            return Optional.empty();
        }
    }

    /// The provider says itself that somebody signed out there: all that was opened with that sign-in ends, through
    /// whichever gateway.
    /// @return whether it was believed
    public boolean ended(RedirectProvider provider, String logoutToken) throws IOException, InterruptedException {
        String session;
        try {
            session = provider.endedSession(logoutToken);
        } catch (IOException unfit) {
            LOG.warn(
                    "rejected an invalid back-channel logout request provider={} because=\"{}\"",
                    provider.id(),
                    unfit.getMessage());
            return false;
        }
        revocations.revoke(ProviderSession.mark(provider.id(), session));
        LOG.info("the identity provider signed a user out provider={}", provider.id());
        return true;
    }
}
