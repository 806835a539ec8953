package org.carrel.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.json.Json;

/// A fake OpenID Connect provider. Tests control its responses, which may be deliberately invalid.
public final class FakeOidcServer implements AutoCloseable {
    static final String CLIENT = "carrel";

    /// Creates an ID token from the given claims.
    interface TokenFactory {
        JWT token(JWTClaimsSet.Builder claims) throws JOSEException;
    }

    private final HttpServer server;
    private final OidcVendor vendor;
    private final Map<String, Map<String, String>> codes = new ConcurrentHashMap<>();
    volatile ECKey key = newKey();
    volatile TokenFactory tokenFactory = claims -> signed(claims.build());
    volatile Map<String, Object> userInfo = Map.of("sub", "4711");
    volatile int userInfoStatus = 200;
    volatile int refusalStatus = 400;
    volatile String refusalCode = "invalid_grant";
    volatile boolean knowsClient = true;
    /// The error description with which a refresh is rejected, or empty to accept refreshes.
    volatile String refusal = "";
    /// The subject of the ID token in a refresh response, or empty to send no ID token.
    volatile String refreshSubject = "";
    /// Entries that extend or override the default discovery document.
    final Map<String, Object> metadata = new ConcurrentHashMap<>();

    FakeOidcServer() throws IOException {
        this(OidcVendor.MINIMAL);
    }

    public FakeOidcServer(OidcVendor vendor) throws IOException {
        this.vendor = vendor;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/.well-known/openid-configuration", it -> respond(it, 200, discoveryDocument()));
        server.createContext("/keys", it -> respond(it, 200, new JWKSet(key.toPublicJWK()).toJSONObject()));
        server.createContext("/token", this::handleTokenRequest);
        server.createContext("/userinfo", it -> respond(it, userInfoStatus, userInfo));
        server.start();
    }

    static ECKey newKey() {
        try {
            return new ECKeyGenerator(Curve.P_256)
                    .keyID(UUID.randomUUID().toString())
                    .generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    public URI issuer() {
        return vendor == OidcVendor.AUTH0 ? origin().resolve("/") : origin();
    }

    private URI origin() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private Map<String, Object> discoveryDocument() {
        Map<String, Object> document = new HashMap<>();
        document.put("issuer", issuer().toString());
        document.put("authorization_endpoint", origin() + "/authorize");
        document.put("token_endpoint", origin() + "/token");
        document.put("userinfo_endpoint", origin() + "/userinfo");
        if (vendor != OidcVendor.GOOGLE) document.put("end_session_endpoint", origin() + "/out");
        document.put("jwks_uri", origin() + "/keys");
        document.put("subject_types_supported", new String[] {"public"});
        document.put("response_types_supported", new String[] {"code"});
        document.putAll(metadata);
        return document;
    }

    /// Simulates a user who signs in on the authorization page.
    /// @return the query parameters of the callback
    public Map<String, String> signIn(URI page) {
        Map<String, String> asked = parameters(page.getRawQuery());
        if (vendor.rejects(asked)) return Map.of("state", asked.get("state"), "error", "invalid_scope");
        String code = UUID.randomUUID().toString();
        codes.put(code, asked);
        Map<String, String> back = new HashMap<>();
        back.put("state", asked.get("state"));
        back.put("code", code);
        return back;
    }

    private void handleTokenRequest(HttpExchange exchange) throws IOException {
        Map<String, String> asked =
                parameters(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (!knowsClient) {
            respond(exchange, 401, Map.of("error", "invalid_client", "error_description", "Bad secret"));
            return;
        }
        if (asked.get("grant_type").equals("refresh_token")) {
            refresh(exchange);
            return;
        }
        // An authorization code can be used only once.
        Map<String, String> authorization = codes.remove(asked.getOrDefault("code", ""));
        if (authorization == null
                || !challenge(asked.getOrDefault("code_verifier", "")).equals(authorization.get("code_challenge"))
                || !authorization.get("redirect_uri").equals(asked.get("redirect_uri"))) {
            respond(exchange, 400, Map.of("error", "invalid_grant"));
            return;
        }
        Instant now = Instant.now();
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(issuer().toString())
                .audience(CLIENT)
                .subject("4711")
                .claim("nonce", authorization.get("nonce"))
                .claim("sid", "there-1")
                .claim("preferred_username", "Ada")
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(300)));
        vendor.adapt(claims, authorization);
        Map<String, String> tokens = new HashMap<>(Map.of("access_token", "opaque", "token_type", "Bearer"));
        if (vendor.sendsRefreshToken(authorization)) tokens.put("refresh_token", "r1");
        try {
            tokens.put("id_token", tokenFactory.token(claims).serialize());
            respond(exchange, 200, tokens);
        } catch (JOSEException e) {
            throw new IOException(e);
        }
    }

    private void refresh(HttpExchange exchange) throws IOException {
        if (!refusal.isEmpty()) {
            respond(exchange, refusalStatus, Map.of("error", refusalCode, "error_description", refusal));
            return;
        }
        Map<String, Object> response =
                new HashMap<>(Map.of("access_token", "next", "token_type", "Bearer", "refresh_token", "r2"));
        Instant now = Instant.now();
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(issuer().toString())
                .audience(CLIENT)
                .subject(refreshSubject)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(60)))
                .build();
        try {
            if (!refreshSubject.isEmpty())
                response.put("id_token", signed(claims).serialize());
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        respond(exchange, 200, response);
    }

    SignedJWT signed(JWTClaimsSet claims) throws JOSEException {
        return signed(claims, key);
    }

    static SignedJWT signed(JWTClaimsSet claims, ECKey key) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims);
        token.sign(new ECDSASigner(key));
        return token;
    }

    private static String challenge(String verifier) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : query.split("&")) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }

    private static void respond(HttpExchange exchange, int status, Map<String, ?> json) throws IOException {
        byte[] body = Json.bytes(json);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
