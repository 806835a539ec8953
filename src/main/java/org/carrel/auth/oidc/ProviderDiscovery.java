package org.carrel.auth.oidc;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a provider says of itself (OpenID Connect Discovery 1.0), read when it is first needed and every hour.
final class ProviderDiscovery {
    private static final Duration KEPT = Duration.ofHours(1);
    /// Signatures with a key of the provider's own. Never `none`, and never one by the client's secret, which is no
    /// secret in a public client.
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private final Issuer issuer;
    private final ProviderHttp http;
    private final InstantSource clock;
    private volatile Optional<Read> read = Optional.empty();

    ProviderDiscovery(Issuer issuer, ProviderHttp http, InstantSource clock) {
        this.issuer = issuer;
        this.http = http;
        this.clock = clock;
    }

    /// @param keys with which it signs; one that isn't known yet is looked for again
    record Read(OIDCProviderMetadata metadata, JWSKeySelector<SecurityContext> keys, Instant since) {}

    /// @throws IOException when it doesn't answer, or names another issuer
    Read read() throws IOException {
        Optional<Read> known = read;
        Instant now = clock.instant();
        if (known.isPresent() && now.isBefore(known.get().since().plus(KEPT))) return known.get();
        try {
            Read fresh = fresh(known, now);
            read = Optional.of(fresh);
            return fresh;
        } catch (IOException silent) {
            if (known.isPresent()) return known.get();
            throw silent;
        }
    }

    private Read fresh(Optional<Read> known, Instant now) throws IOException {
        HTTPResponse answer =
                new OIDCProviderConfigurationRequest(issuer).toHTTPRequest().send(http);
        try {
            answer.ensureStatusCode(200);
            if (String.valueOf(answer.getBodyAsJSONObject().get("issuer")).contains("{tenantid}"))
                throw new IOException(issuer + " is shared by all Entra ID tenants; set `issuer` to your tenant's own"
                        + " issuer, https://login.microsoftonline.com/TENANT-ID/v2.0");
            OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(answer.getBodyAsJSONObject());
            if (!metadata.getIssuer().equals(issuer))
                throw new IOException("the identity provider reports its issuer as " + metadata.getIssuer()
                        + "; if this is the correct provider, set `issuer` to exactly that value");
            if (metadata.getAuthorizationEndpointURI() == null || metadata.getTokenEndpointURI() == null)
                throw new IOException(issuer + " has no authorization endpoint or no token endpoint");
            List<JWSAlgorithm> offered = metadata.getIDTokenJWSAlgs();
            if (offered != null && !offered.isEmpty() && offered.stream().noneMatch(ALGORITHMS::contains))
                throw new IOException(issuer + " signs ID tokens only with " + offered
                        + "; select an RSA or EC signing key at the identity provider");
            boolean sameKeys = known.filter(it -> it.metadata().getJWKSetURI().equals(metadata.getJWKSetURI()))
                    .isPresent();
            return new Read(metadata, sameKeys ? known.get().keys() : keys(metadata), now);
        } catch (ParseException unfit) {
            throw new IOException(
                    issuer + " is not an OpenID Connect provider (" + unfit.getMessage()
                            + "); set `issuer` to the issuer URL from your provider's documentation",
                    unfit);
        }
    }

    private JWSKeySelector<SecurityContext> keys(OIDCProviderMetadata metadata) throws IOException {
        JWKSource<SecurityContext> source = JWKSourceBuilder.create(
                        metadata.getJWKSetURI().toURL(), http)
                .refreshAheadCache(false)
                .outageTolerant(KEPT.toMillis())
                .build();
        return new JWSVerificationKeySelector<>(ALGORITHMS, source);
    }
}
