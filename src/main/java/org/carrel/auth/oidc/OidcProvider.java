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
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.AccessToken;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.SignInAttempt;
import org.carrel.auth.oidc.ProviderDiscovery.Read;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderAddresses;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// A provider of OpenID Connect: the code flow with PKCE, and the sign-out by the browser and by the provider itself.
public final class OidcProvider implements RedirectProvider {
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
    private final boolean sessionTokens;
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
        reader = ClaimsReader.of(oidc);
        sessionTokens = oidc.sessionTokens();
        ProviderHttp http = new ProviderHttp();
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
        if (attempt.anew()) request.prompt(Prompt.Type.LOGIN).maxAge(0);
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
        // it was made a moment ago
        if (Duration.between(theirs, ours).abs().compareTo(SKEW) > 0) return new Verdict.ClocksDiffer(theirs, ours);
        validator(provider).validate(idToken, new Nonce(attempt.nonce()));
        // the SDK checks the audience only
        String asker = claims.getStringClaim("azp");
        if (asker != null && !asker.equals(client.getValue()))
            return new Verdict.Refused("the ID token was issued for a different client: " + asker);
        if (attempt.anew()) {
            Date asked = claims.getDateClaim("auth_time");
            if (asked == null)
                return new Verdict.Refused(
                        "the ID token has no `auth_time` claim; enable this optional claim at the identity provider");
            if (asked.toInstant().isBefore(attempt.began().minus(SKEW)))
                return new Verdict.Refused("the identity provider did not re-authenticate the user");
        }
        Map<String, Object> all = all(provider, told, claims.getSubject(), claims.getClaims());
        return new Verdict.Vouched(
                reader.claims(new Subject(settings.id(), claims.getSubject()), all),
                Optional.ofNullable(claims.getStringClaim("sid")),
                IdTokenHint.pack(idToken),
                Optional.ofNullable(told.getRefreshToken()).map(RefreshToken::getValue));
    }

    private IDTokenValidator validator(Read provider) {
        IDTokenValidator validator = new IDTokenValidator(issuer, client, provider.keys(), null);
        validator.setMaxClockSkew((int) SKEW.toSeconds());
        return validator;
    }

    /// @param inIdToken what needn't be asked for
    private Map<String, Object> all(Read provider, OIDCTokens told, String subject, Map<String, Object> inIdToken)
            throws IOException {
        Map<String, Object> all = new HashMap<>(inIdToken);
        if (!reader.isWhole(all))
            tokens.userInfo(provider.metadata(), told.getAccessToken(), subject).forEach(all::putIfAbsent);
        return all;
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
            Map<String, Object> all = all(provider, told, subject.id(), claims);
            return new Status.Active(
                    reader.later(subject, all, !claims.isEmpty()),
                    Optional.of(next.getValue()),
                    sessionTokens ? accessToken(told.getAccessToken()) : Optional.empty());
        } catch (TokenEndpoint.RefusedException refused) {
            String why = String.valueOf(refused.getMessage());
            if (!refused.isOver) return new Status.Unreachable(why);
            return isOut(why) ? new Status.Disabled(why) : new Status.Unknown();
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

    /// A token for use offline ends with its user's account. Any other ends with the session there too, by time alone:
    /// then only a provider that says so has disabled somebody, as Keycloak does by "User disabled".
    private boolean isOut(String why) {
        return scopes.contains(OIDCScopeValue.OFFLINE_ACCESS)
                || why.toLowerCase(Locale.ROOT).contains("disabled");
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
