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

/// A provider of OpenID Connect that does as a test says, lies included.
public final class ProviderDouble implements AutoCloseable {
    static final String CLIENT = "carrel";

    /// Makes the ID token of its claims.
    interface Maker {
        JWT token(JWTClaimsSet.Builder claims) throws JOSEException;
    }

    private final HttpServer server;
    private final Vendor vendor;
    private final Map<String, Map<String, String>> codes = new ConcurrentHashMap<>();
    volatile ECKey key = newKey();
    volatile Maker maker = claims -> signed(claims.build());
    volatile Map<String, Object> userInfo = Map.of("sub", "4711");
    volatile int userInfoStatus = 200;
    volatile int refusalStatus = 400;
    volatile String refusalCode = "invalid_grant";
    volatile boolean knowsClient = true;
    /// why it refuses a refresh
    volatile String refusal = "";
    /// of whom an ID token tells that comes with a refresh; empty: none comes
    volatile String refreshedFor = "";
    /// what it says of itself, beside the usual
    final Map<String, Object> metadata = new ConcurrentHashMap<>();

    ProviderDouble() throws IOException {
        this(Vendor.MINIMAL);
    }

    public ProviderDouble(Vendor vendor) throws IOException {
        this.vendor = vendor;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/.well-known/openid-configuration", it -> answer(it, 200, document()));
        server.createContext("/keys", it -> answer(it, 200, new JWKSet(key.toPublicJWK()).toJSONObject()));
        server.createContext("/token", this::tokens);
        server.createContext("/userinfo", it -> answer(it, userInfoStatus, userInfo));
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
        return vendor == Vendor.AUTH0 ? origin().resolve("/") : origin();
    }

    private URI origin() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private Map<String, Object> document() {
        Map<String, Object> document = new HashMap<>();
        document.put("issuer", issuer().toString());
        document.put("authorization_endpoint", origin() + "/authorize");
        document.put("token_endpoint", origin() + "/token");
        document.put("userinfo_endpoint", origin() + "/userinfo");
        if (vendor != Vendor.GOOGLE) document.put("end_session_endpoint", origin() + "/out");
        document.put("jwks_uri", origin() + "/keys");
        document.put("subject_types_supported", new String[] {"public"});
        document.put("response_types_supported", new String[] {"code"});
        document.putAll(metadata);
        return document;
    }

    /// The user signs in on the page to which the browser was led.
    /// @return with what the browser comes back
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

    private void tokens(HttpExchange exchange) throws IOException {
        Map<String, String> asked =
                parameters(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (!knowsClient) {
            answer(exchange, 401, Map.of("error", "invalid_client", "error_description", "Bad secret"));
            return;
        }
        if (asked.get("grant_type").equals("refresh_token")) {
            refresh(exchange);
            return;
        }
        // each code counts once
        Map<String, String> begun = codes.remove(asked.getOrDefault("code", ""));
        if (begun == null
                || !challenge(asked.getOrDefault("code_verifier", "")).equals(begun.get("code_challenge"))
                || !begun.get("redirect_uri").equals(asked.get("redirect_uri"))) {
            answer(exchange, 400, Map.of("error", "invalid_grant"));
            return;
        }
        Instant now = Instant.now();
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(issuer().toString())
                .audience(CLIENT)
                .subject("4711")
                .claim("nonce", begun.get("nonce"))
                .claim("sid", "there-1")
                .claim("preferred_username", "Ada")
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(300)));
        vendor.adapt(claims, begun);
        Map<String, String> tokens = new HashMap<>(Map.of("access_token", "opaque", "token_type", "Bearer"));
        if (vendor.sendsRefreshToken(begun)) tokens.put("refresh_token", "r1");
        try {
            tokens.put("id_token", maker.token(claims).serialize());
            answer(exchange, 200, tokens);
        } catch (JOSEException e) {
            throw new IOException(e);
        }
    }

    private void refresh(HttpExchange exchange) throws IOException {
        if (!refusal.isEmpty()) {
            answer(exchange, refusalStatus, Map.of("error", refusalCode, "error_description", refusal));
            return;
        }
        Map<String, Object> told =
                new HashMap<>(Map.of("access_token", "next", "token_type", "Bearer", "refresh_token", "r2"));
        Instant now = Instant.now();
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(issuer().toString())
                .audience(CLIENT)
                .subject(refreshedFor)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(60)))
                .build();
        try {
            if (!refreshedFor.isEmpty()) told.put("id_token", signed(claims).serialize());
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        answer(exchange, 200, told);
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

    private static void answer(HttpExchange exchange, int status, Map<String, ?> json) throws IOException {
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
