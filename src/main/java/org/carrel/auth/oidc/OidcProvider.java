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
import java.text.ParseException;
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
import org.carrel.auth.oidc.ProviderDiscovery.Discovered;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderAddresses;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs users in at an OpenID Connect provider, using the authorization code flow with PKCE. It supports both sign-out
/// through the browser and back-channel sign-out by the provider.
public final class OidcProvider implements RedirectProvider {
    private static final Logger LOG = LoggerFactory.getLogger(OidcProvider.class);
    /// The maximum age of an ID token at sign-in. It allows for Entra ID, which backdates new tokens by five
    /// minutes. The generous limit is safe, because the nonce already proves that a token is new.
    private static final Duration MAX_TOKEN_AGE = Duration.ofMinutes(10);
    /// If the provider's clock differs from the local clock by more than this, the user sees an error.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(60);
    private static final Duration DEFAULT_ACCESS_TOKEN_LIFETIME = Duration.ofMinutes(5);
    private static final Set<String> TEMPORARY_ERRORS = Set.of("temporarily_unavailable", "server_error");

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

    /// @param portal the portal's public URL
    /// @param clock the machine's current system time, which is compared with the provider's time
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

    /// Tests Carrel's client ID and secret by requesting tokens with a made-up authorization code. If the provider
    /// rejects only the code, the ID and secret are correct.
    @Override
    public List<String> findProblems() {
        URI callback = new ProviderAddresses(portal, settings.id()).callback();
        try {
            tokens.requestTokens(
                    discovery.read().metadata(),
                    new AuthorizationCodeGrant(new AuthorizationCode(), callback, new CodeVerifier()));
            return List.of();
        } catch (TokenEndpoint.RefusedException refused) {
            return refused.isClientRejected
                    ? List.of(refused.getMessage() + "; check that `client-id` and `client-secret-file` match the"
                            + " client that is registered at the identity provider")
                    : List.of();
        } catch (IOException failure) {
            return List.of(String.valueOf(failure.getMessage()));
        }
    }

    @Override
    public URI start(SignInAttempt attempt) throws IOException {
        AuthenticationRequest.Builder request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scopes, client, attempt.callback())
                .endpointURI(discovery.read().metadata().getAuthorizationEndpointURI())
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256);
        oidc.parameters().forEach(request::customParameter);
        if (attempt.forceReauthentication()) {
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
            if (TEMPORARY_ERRORS.contains(error)) return new Verdict.Unreachable(error);
            if (!error.isEmpty())
                return new Verdict.Refused(error + ": " + parameters.getOrDefault("error_description", ""));
            Discovered provider = discovery.read();
            Optional<String> issuerError = checkIssuer(provider, parameters);
            if (issuerError.isPresent()) return new Verdict.Refused(issuerError.get());
            OIDCTokens response = tokens.requestTokens(
                    provider.metadata(),
                    new AuthorizationCodeGrant(
                            new AuthorizationCode(parameters.getOrDefault("code", "")),
                            attempt.callback(),
                            new CodeVerifier(attempt.verifier())));
            return validateTokens(provider, attempt, response);
        } catch (TokenEndpoint.RefusedException refused) {
            return new Verdict.Refused(String.valueOf(refused.getMessage()));
        } catch (IOException failure) {
            return new Verdict.Unreachable(String.valueOf(failure.getMessage()));
        } catch (BadJOSEException | JOSEException | ParseException | IllegalArgumentException invalid) {
            return new Verdict.Refused(String.valueOf(invalid.getMessage()));
        }
    }

    /// Detects a mix-up attack, in which an attacker redirects another provider's response to this callback (RFC
    /// 9207).
    /// @return an error message, or empty if the issuer is acceptable
    private Optional<String> checkIssuer(Discovered provider, Map<String, String> parameters) {
        String named = parameters.get("iss");
        if (named == null)
            return provider.metadata().supportsAuthorizationResponseIssuerParam()
                    ? Optional.of("the identity provider's response has no issuer (iss)")
                    : Optional.empty();
        return named.equals(issuer.getValue())
                ? Optional.empty()
                : Optional.of("the response is from an unexpected issuer: " + named);
    }

    private Verdict validateTokens(Discovered provider, SignInAttempt attempt, OIDCTokens response)
            throws IOException, BadJOSEException, JOSEException, ParseException {
        if (!(response.getIDToken() instanceof SignedJWT idToken))
            return new Verdict.Refused("the ID token is missing or not signed");
        JWTClaimsSet claims = idToken.getJWTClaimsSet();
        Instant localTime = clock.instant();
        Instant providerTime =
                Optional.ofNullable(claims.getIssueTime()).map(Date::toInstant).orElse(localTime);
        if (clocksDiffer(claims, providerTime, localTime)) return new Verdict.ClocksDiffer(providerTime, localTime);
        validator(provider).validate(idToken, new Nonce(attempt.nonce()));
        // The SDK checks the audience, but not the authorized party.
        String authorizedParty = claims.getStringClaim("azp");
        if (authorizedParty != null && !authorizedParty.equals(client.getValue()))
            return new Verdict.Refused("the ID token was issued for a different client: " + authorizedParty);
        UserClaims all = collectClaims(provider, response, claims.getSubject(), claims.getClaims());
        Optional<String> violating = all.findViolation(oidc.allow());
        if (violating.isPresent()) return new Verdict.NotAllowed(notAllowed(violating.get()));
        Verdict.Authenticated vouched = new Verdict.Authenticated(
                reader.atSignIn(new Subject(settings.id(), claims.getSubject()), all),
                Optional.ofNullable(claims.getStringClaim("sid")),
                IdTokenHint.pack(idToken),
                Optional.ofNullable(response.getRefreshToken()).map(RefreshToken::getValue));
        warnOnceAboutMissingData(all, vouched);
        return attempt.forceReauthentication() ? checkReauthentication(attempt, claims, vouched) : vouched;
    }

    private static boolean clocksDiffer(JWTClaimsSet claims, Instant issued, Instant now) {
        Date expires = claims.getExpirationTime();
        boolean hasExpired = expires != null && expires.toInstant().isBefore(now.minus(MAX_CLOCK_SKEW));
        return issued.isAfter(now.plus(MAX_CLOCK_SKEW))
                || issued.isBefore(now.minus(hasExpired ? MAX_CLOCK_SKEW : MAX_TOKEN_AGE));
    }

    private Verdict checkReauthentication(SignInAttempt attempt, JWTClaimsSet claims, Verdict.Authenticated vouched)
            throws ParseException {
        Date time = claims.getDateClaim("auth_time");
        if (time == null) return new Verdict.Unconfirmed(Optional.of(vouched).filter(_ -> oidc.confirmBySignIn()));
        return time.toInstant().isBefore(attempt.startedAt().minus(MAX_CLOCK_SKEW))
                ? new Verdict.Refused("the identity provider did not re-authenticate the user, or its clock is behind")
                : vouched;
    }

    private static String notAllowed(String claim) {
        return "the claim `" + claim + "` is missing, unverified, or not listed in the `allow` setting";
    }

    private void warnOnceAboutMissingData(UserClaims claims, Verdict.Authenticated vouched) {
        if (vouched.refreshToken().isEmpty() && logged.add("refresh token"))
            LOG.warn("identity provider sent no refresh token, so disabled users cannot be detected provider={}", id());
        if (!settings.groups().providerGroups().isEmpty() && reader.lacksGroups(claims) && logged.add("groups"))
            LOG.warn(
                    "identity provider sent no groups for a user; check `groups-from` provider={} expected={} received={}",
                    id(),
                    oidc.groups(),
                    claims.all().keySet());
    }

    private IDTokenValidator validator(Discovered provider) {
        IDTokenValidator validator = new IDTokenValidator(issuer, client, provider.keys(), null);
        validator.setMaxClockSkew((int) MAX_CLOCK_SKEW.toSeconds());
        return validator;
    }

    /// Returns the ID token's claims. If they are incomplete, the claims from the userinfo endpoint are added.
    private UserClaims collectClaims(
            Discovered provider, OIDCTokens response, String subject, Map<String, Object> idTokenClaims)
            throws IOException {
        Map<String, Object> all = new HashMap<>(idTokenClaims);
        if (!reader.isComplete(new UserClaims(idTokenClaims)))
            tokens.userInfo(provider.metadata(), response.getAccessToken(), subject)
                    .forEach(all::putIfAbsent);
        return new UserClaims(all);
    }

    @Override
    public Status find(Subject subject, Optional<String> refreshToken) {
        if (refreshToken.isEmpty()) return new Status.Unknown();
        try {
            Discovered provider = discovery.read();
            RefreshToken token = new RefreshToken(refreshToken.get());
            OIDCTokens response = tokens.requestTokens(provider.metadata(), new RefreshTokenGrant(token));
            Map<String, Object> claims = Map.of();
            if (response.getIDToken() instanceof SignedJWT idToken) {
                validator(provider).validate(idToken, null);
                claims = idToken.getJWTClaimsSet().getClaims();
                if (!subject.id().equals(claims.get("sub")))
                    throw new BadJOSEException("the ID token is for a different user");
            }
            RefreshToken next = response.getRefreshToken() == null ? token : response.getRefreshToken();
            UserClaims all = collectClaims(provider, response, subject.id(), claims);
            // Without an ID token, a missing claim says nothing about the user.
            boolean hasIdToken = !claims.isEmpty();
            Optional<String> violating = all.findViolation(oidc.allow())
                    .filter(claim -> hasIdToken || all.values(claim).isPresent());
            if (violating.isPresent()) return new Status.Disabled(notAllowed(violating.get()));
            return new Status.Active(
                    reader.atRefresh(subject, all, hasIdToken),
                    Optional.of(next.getValue()),
                    oidc.sessionTokens() ? accessToken(response.getAccessToken()) : Optional.empty());
        } catch (TokenEndpoint.RefusedException refused) {
            return RefreshErrors.statusOf(refused, oidc.isOffline());
        } catch (IOException | BadJOSEException | JOSEException | ParseException | IllegalArgumentException failed) {
            return new Status.Unreachable(String.valueOf(failed.getMessage()));
        }
    }

    private static Optional<AccessToken> accessToken(com.nimbusds.oauth2.sdk.token.AccessToken given) {
        if (given.getValue().length() > AccessToken.MAX_LENGTH) return Optional.empty();
        // If the provider reports no lifetime, assume a short one so that the token is refreshed soon.
        Duration lifetime =
                given.getLifetime() > 0 ? Duration.ofSeconds(given.getLifetime()) : DEFAULT_ACCESS_TOKEN_LIFETIME;
        return Optional.of(new AccessToken(given.getValue(), lifetime));
    }

    @Override
    public Optional<URI> signOut(String hint, URI returnUrl) throws IOException {
        URI endpoint = discovery.read().metadata().getEndSessionEndpointURI();
        if (endpoint == null) return Optional.empty();
        SignedJWT idToken = null;
        try {
            if (!hint.isEmpty()) idToken = IdTokenHint.unpack(hint);
        } catch (ParseException damaged) {
            // Without a hint, the provider asks which user is signing out.
        }
        return Optional.of(new LogoutRequest(endpoint, idToken, null, client, returnUrl, null, null).toURI());
    }

    @Override
    public String verifyLogoutToken(String logoutToken) throws IOException {
        try {
            LogoutTokenClaimsSet claims = new LogoutTokenValidator(
                            issuer, client, false, discovery.read().keys(), null)
                    .validate(SignedJWT.parse(logoutToken));
            if (claims.getSessionID() == null)
                throw new IOException("the logout token has no session ID; set"
                        + " `backchannel_logout_session_required` at the identity provider");
            return claims.getSessionID().getValue();
        } catch (BadJOSEException | JOSEException | ParseException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }
}
