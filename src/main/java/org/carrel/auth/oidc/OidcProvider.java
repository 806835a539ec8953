package org.carrel.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.claims.LogoutTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import com.nimbusds.openid.connect.sdk.validators.LogoutTokenValidator;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.AccessToken;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.SignInAttempt;
import org.carrel.auth.oidc.ProviderDiscovery.Read;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderAddresses;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.base.http.client.OutboundHttp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A provider of OpenID Connect: the code flow with PKCE, and the sign-out by the browser and by the provider itself.
public final class OidcProvider implements RedirectProvider {
    private static final Logger LOG = LoggerFactory.getLogger(OidcProvider.class);
    /// Entra ID dates a new token five minutes back. The nonce ensures that a token is new.
    private static final Duration MAX_TOKEN_AGE = Duration.ofMinutes(10);
    /// Clocks of servers differ; beyond this the user is told.
    private static final Duration SKEW = Duration.ofSeconds(60);
    private static final Duration UNTOLD = Duration.ofMinutes(5);
    private static final Set<String> LATER = Set.of("temporarily_unavailable", "server_error");

    private final ProviderSettings settings;
    private final URI portal;
    private final InstantSource clock;
    private final Issuer issuer;
    private final ClientID client;
    private final Scope scopes;
    private final ClaimsReader reader;
    private final OidcSettings oidc;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private final ProviderDiscovery discovery;
    private final TokenEndpoint tokens;

    /// @param portal as browsers reach it
    /// @param clock  the machine's own, as it is by now: the provider's is compared with it
    public OidcProvider(ProviderSettings settings, OidcSettings oidc, URI portal, InstantSource clock) {
        this.settings = settings;
        this.portal = portal;
        this.clock = clock;
        issuer = new Issuer(oidc.issuer());
        client = new ClientID(oidc.clientId());
        scopes = new Scope(oidc.scopes().toArray(String[]::new));
        reader = new ClaimsReader(oidc);
        this.oidc = oidc;
        ProviderHttp http = new ProviderHttp(new OutboundHttp(oidc.caFile()));
        discovery = new ProviderDiscovery(issuer, http, clock);
        tokens = new TokenEndpoint(client, oidc.secretFile(), http);
    }

    @Override
    public ProviderId id() {
        return settings.id();
    }

    @Override
    public String title() {
        return settings.title();
    }

    @Override
    public URI portal() {
        return portal;
    }

    /// Asks for tokens with a code that was never given: a provider that knows this client refuses the code alone.
    @Override
    public List<String> faults() {
        URI callback = new ProviderAddresses(portal, settings.id()).callback();
        try {
            tokens.ask(
                    discovery.read().metadata(),
                    new AuthorizationCodeGrant(new AuthorizationCode(), callback, new CodeVerifier()));
            return List.of();
        } catch (TokenEndpoint.RefusedException refused) {
            return refused.isOfClient
                    ? List.of(refused.getMessage() + "; check that `client-id` and `client-secret-file` match the"
                            + " client that is registered at the identity provider")
                    : List.of();
        } catch (IOException silent) {
            return List.of(String.valueOf(silent.getMessage()));
        }
    }

    @Override
    public URI begin(SignInAttempt attempt) throws IOException {
        AuthenticationRequest.Builder request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scopes, client, attempt.callback())
                .endpointURI(discovery.read().metadata().getAuthorizationEndpointURI())
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256);
        oidc.parameters().forEach(request::customParameter);
        if (attempt.anew()) {
            request.maxAge(0);
            // Google has no `login` prompt, and sends a refresh token only after `consent`.
            if (!oidc.parameters().getOrDefault("prompt", "").contains("consent")) request.prompt(Prompt.Type.LOGIN);
        }
        return request.build().toURI();
    }

    @Override
    public Verdict finish(SignInAttempt attempt, Map<String, String> parameters) {
        try {
            String error = parameters.getOrDefault("error", "");
            if (error.equals("access_denied")) return new Verdict.Declined();
            if (LATER.contains(error)) return new Verdict.Unreachable(error);
            if (!error.isEmpty())
                return new Verdict.Refused(error + ": " + parameters.getOrDefault("error_description", ""));
            Read provider = discovery.read();
            Optional<String> other = otherIssuer(provider, parameters);
            if (other.isPresent()) return new Verdict.Refused(other.get());
            OIDCTokens told = tokens.ask(
                    provider.metadata(),
                    new AuthorizationCodeGrant(
                            new AuthorizationCode(parameters.getOrDefault("code", "")),
                            attempt.callback(),
                            new CodeVerifier(attempt.verifier())));
            return vouched(provider, attempt, told);
        } catch (TokenEndpoint.RefusedException refused) {
            return new Verdict.Refused(String.valueOf(refused.getMessage()));
        } catch (IOException silent) {
            return new Verdict.Unreachable(String.valueOf(silent.getMessage()));
        } catch (BadJOSEException | JOSEException | java.text.ParseException | IllegalArgumentException unfit) {
            return new Verdict.Refused(String.valueOf(unfit.getMessage()));
        }
    }

    /// Another provider's answer, led here by somebody between (RFC 9207).
    private Optional<String> otherIssuer(Read provider, Map<String, String> parameters) {
        String named = parameters.get("iss");
        if (named == null)
            return provider.metadata().supportsAuthorizationResponseIssuerParam()
                    ? Optional.of("the identity provider's response has no issuer (iss)")
                    : Optional.empty();
        return named.equals(issuer.getValue())
                ? Optional.empty()
                : Optional.of("the response is from an unexpected issuer: " + named);
    }

    private Verdict vouched(Read provider, SignInAttempt attempt, OIDCTokens told)
            throws IOException, BadJOSEException, JOSEException, java.text.ParseException {
        if (!(told.getIDToken() instanceof SignedJWT idToken))
            return new Verdict.Refused("the ID token is missing or not signed");
        JWTClaimsSet claims = idToken.getJWTClaimsSet();
        Instant ours = clock.instant();
        Instant theirs =
                Optional.ofNullable(claims.getIssueTime()).map(Date::toInstant).orElse(ours);
        if (clocksDiffer(claims, theirs, ours)) return new Verdict.ClocksDiffer(theirs, ours);
        validator(provider).validate(idToken, new Nonce(attempt.nonce()));
        // the SDK checks the audience only
        String asker = claims.getStringClaim("azp");
        if (asker != null && !asker.equals(client.getValue()))
            return new Verdict.Refused("the ID token was issued for a different client: " + asker);
        UserClaims all = all(provider, told, claims.getSubject(), claims.getClaims());
        Optional<String> violating = all.violating(oidc.allow());
        if (violating.isPresent()) return new Verdict.NotAllowed(notAllowed(violating.get()));
        Verdict.Vouched vouched = new Verdict.Vouched(
                reader.atSignIn(new Subject(settings.id(), claims.getSubject()), all),
                Optional.ofNullable(claims.getStringClaim("sid")),
                IdTokenHint.pack(idToken),
                Optional.ofNullable(told.getRefreshToken()).map(RefreshToken::getValue));
        logGapsOnce(all, vouched);
        return attempt.anew() ? reauthenticated(attempt, claims, vouched) : vouched;
    }

    private static boolean clocksDiffer(JWTClaimsSet claims, Instant issued, Instant now) {
        Date expires = claims.getExpirationTime();
        boolean hasExpired = expires != null && expires.toInstant().isBefore(now.minus(SKEW));
        return issued.isAfter(now.plus(SKEW)) || issued.isBefore(now.minus(hasExpired ? SKEW : MAX_TOKEN_AGE));
    }

    private Verdict reauthenticated(SignInAttempt attempt, JWTClaimsSet claims, Verdict.Vouched vouched)
            throws java.text.ParseException {
        Date time = claims.getDateClaim("auth_time");
        if (time == null) return new Verdict.Unconfirmed(Optional.of(vouched).filter(_ -> oidc.confirmBySignIn()));
        return time.toInstant().isBefore(attempt.began().minus(SKEW))
                ? new Verdict.Refused("the identity provider did not re-authenticate the user, or its clock is behind")
                : vouched;
    }

    private static String notAllowed(String claim) {
        return "the claim `" + claim + "` is missing, unverified, or not listed in the `allow` setting";
    }

    private void logGapsOnce(UserClaims claims, Verdict.Vouched vouched) {
        if (vouched.refreshToken().isEmpty() && logged.add("refresh token"))
            LOG.warn("identity provider sent no refresh token, so disabled users cannot be detected provider={}", id());
        if (!settings.groups().theirs().isEmpty() && reader.lacksGroups(claims) && logged.add("groups"))
            LOG.warn(
                    "identity provider sent no groups for a user; check `groups-from` provider={} expected={} received={}",
                    id(),
                    oidc.groups(),
                    claims.all().keySet());
    }

    private IDTokenValidator validator(Read provider) {
        IDTokenValidator validator = new IDTokenValidator(issuer, client, provider.keys(), null);
        validator.setMaxClockSkew((int) SKEW.toSeconds());
        return validator;
    }

    /// @param inIdToken what needn't be asked for
    private UserClaims all(Read provider, OIDCTokens told, String subject, Map<String, Object> inIdToken)
            throws IOException {
        Map<String, Object> all = new HashMap<>(inIdToken);
        if (!reader.isComplete(new UserClaims(inIdToken)))
            tokens.userInfo(provider.metadata(), told.getAccessToken(), subject).forEach(all::putIfAbsent);
        return new UserClaims(all);
    }

    @Override
    public Status find(Subject subject, Optional<String> refreshToken) {
        if (refreshToken.isEmpty()) return new Status.Unknown();
        try {
            Read provider = discovery.read();
            RefreshToken token = new RefreshToken(refreshToken.get());
            OIDCTokens told = tokens.ask(provider.metadata(), new RefreshTokenGrant(token));
            Map<String, Object> claims = Map.of();
            if (told.getIDToken() instanceof SignedJWT idToken) {
                validator(provider).validate(idToken, null);
                claims = idToken.getJWTClaimsSet().getClaims();
                if (!subject.id().equals(claims.get("sub")))
                    throw new BadJOSEException("the ID token is for a different user");
            }
            RefreshToken next = told.getRefreshToken() == null ? token : told.getRefreshToken();
            UserClaims all = all(provider, told, subject.id(), claims);
            // Without an ID token, a missing claim says nothing about the user.
            boolean hasIdToken = !claims.isEmpty();
            Optional<String> violating = all.violating(oidc.allow())
                    .filter(claim -> hasIdToken || all.values(claim).isPresent());
            if (violating.isPresent()) return new Status.Disabled(notAllowed(violating.get()));
            return new Status.Active(
                    reader.atRefresh(subject, all, hasIdToken),
                    Optional.of(next.getValue()),
                    oidc.sessionTokens() ? accessToken(told.getAccessToken()) : Optional.empty());
        } catch (TokenEndpoint.RefusedException refused) {
            return RefreshErrors.statusOf(refused, oidc.isOffline());
        } catch (IOException
                | BadJOSEException
                | JOSEException
                | java.text.ParseException
                | IllegalArgumentException failed) {
            return new Status.Unreachable(String.valueOf(failed.getMessage()));
        }
    }

    private static Optional<AccessToken> accessToken(com.nimbusds.oauth2.sdk.token.AccessToken given) {
        if (given.getValue().length() > AccessToken.MOST) return Optional.empty();
        // a provider that doesn't say how long it holds is asked again soon
        Duration life = given.getLifetime() > 0 ? Duration.ofSeconds(given.getLifetime()) : UNTOLD;
        return Optional.of(new AccessToken(given.getValue(), life));
    }

    @Override
    public Optional<URI> signOut(String hint, URI back) throws IOException {
        URI place = discovery.read().metadata().getEndSessionEndpointURI();
        if (place == null) return Optional.empty();
        SignedJWT idToken = null;
        try {
            if (!hint.isEmpty()) idToken = IdTokenHint.unpack(hint);
        } catch (java.text.ParseException damaged) {
            // the provider asks who it is
        }
        return Optional.of(new LogoutRequest(place, idToken, null, client, back, null, null).toURI());
    }

    @Override
    public String endedSession(String logoutToken) throws IOException {
        try {
            LogoutTokenClaimsSet claims = new LogoutTokenValidator(
                            issuer, client, false, discovery.read().keys(), null)
                    .validate(SignedJWT.parse(logoutToken));
            if (claims.getSessionID() == null)
                throw new IOException("the logout token has no session ID; set"
                        + " `backchannel_logout_session_required` at the identity provider");
            return claims.getSessionID().getValue();
        } catch (BadJOSEException | JOSEException | java.text.ParseException unfit) {
            throw new IOException(unfit.getMessage(), unfit);
        }
    }
}
