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

/// Fetches a provider's metadata (OpenID Connect Discovery 1.0) on first use, and caches it for one hour.
final class ProviderDiscovery {
    private static final Duration CACHE_LIFETIME = Duration.ofHours(1);
    /// The accepted signature algorithms, which are all asymmetric and exclude `none`. HMAC is excluded because its
    /// key is the client secret, which a public client cannot protect.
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
    private volatile Optional<Discovered> read = Optional.empty();

    ProviderDiscovery(Issuer issuer, ProviderHttp http, InstantSource clock) {
        this.issuer = issuer;
        this.http = http;
        this.clock = clock;
    }

    /// @param keys the provider's signing keys, which are fetched again when a token uses an unknown key
    record Discovered(OIDCProviderMetadata metadata, JWSKeySelector<SecurityContext> keys, Instant fetchedAt) {}

    /// @throws IOException if no metadata is cached, and the provider does not respond or reports a different
    ///     issuer
    Discovered read() throws IOException {
        Optional<Discovered> known = read;
        Instant now = clock.instant();
        if (known.isPresent() && now.isBefore(known.get().fetchedAt().plus(CACHE_LIFETIME))) return known.get();
        try {
            Discovered fresh = fetch(known, now);
            read = Optional.of(fresh);
            return fresh;
        } catch (IOException failure) {
            if (known.isPresent()) return known.get();
            throw failure;
        }
    }

    private Discovered fetch(Optional<Discovered> known, Instant now) throws IOException {
        HTTPResponse response =
                new OIDCProviderConfigurationRequest(issuer).toHTTPRequest().send(http);
        try {
            response.ensureStatusCode(200);
            if (String.valueOf(response.getBodyAsJSONObject().get("issuer")).contains("{tenantid}"))
                throw new IOException(issuer + " is shared by all Entra ID tenants; set `issuer` to your tenant's own"
                        + " issuer, https://login.microsoftonline.com/TENANT-ID/v2.0");
            OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(response.getBodyAsJSONObject());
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
            return new Discovered(metadata, sameKeys ? known.get().keys() : keys(metadata), now);
        } catch (ParseException invalid) {
            throw new IOException(
                    issuer + " is not an OpenID Connect provider (" + invalid.getMessage()
                            + "); set `issuer` to the issuer URL from your provider's documentation",
                    invalid);
        }
    }

    private JWSKeySelector<SecurityContext> keys(OIDCProviderMetadata metadata) throws IOException {
        JWKSource<SecurityContext> source = JWKSourceBuilder.create(
                        metadata.getJWKSetURI().toURL(), http)
                .refreshAheadCache(false)
                .outageTolerant(CACHE_LIFETIME.toMillis())
                .build();
        return new JWSVerificationKeySelector<>(ALGORITHMS, source);
    }
}
