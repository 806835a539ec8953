package org.carrel.auth.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.auth.AccessToken;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.auth.SignInAttempt;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.config.AllowRule;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class OidcProviderTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final String SECRET = "a-secret-of-the-client-with-more-than-32-bytes";
    private static final URI PORTAL = URI.create("http://localhost:8080");
    private static final URI CALLBACK = PORTAL.resolve("/sign-in/uni/callback");

    @TempDir
    Path directory;

    private FakeOidcServer server;
    private OidcProvider provider;

    @BeforeEach
    void open() throws IOException {
        server = new FakeOidcServer();
        provider = provider("groups");
    }

    @AfterEach
    void close() {
        server.close();
    }

    private OidcProvider provider(String groups) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), SECRET + "\n");
        OidcSettings oidc = new OidcSettings(
                server.issuer(),
                FakeOidcServer.CLIENT,
                Optional.of(secret),
                List.of("openid", "profile"),
                "preferred_username",
                groups,
                Optional.empty(),
                true,
                Optional.empty(),
                AllowRule.EVERYBODY,
                Map.of(),
                false);
        return new OidcProvider(
                new ProviderSettings(UNI, "University", GroupMapping.NONE, oidc), oidc, PORTAL, InstantSource.system());
    }

    private static SignInAttempt attempt(String nonce, boolean reauthenticate) {
        return new SignInAttempt(
                UNI, "s".repeat(43), nonce, "v".repeat(43), Instant.now(), reauthenticate, CALLBACK, "/");
    }

    private Verdict signIn() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        return provider.finish(attempt, server.signIn(provider.start(attempt)));
    }

    @Test
    void the_authorization_request_has_a_pkce_challenge_and_the_redirect_uri() throws IOException {
        Map<String, String> asked =
                FakeOidcServer.parameters(provider.start(attempt("n1", false)).getRawQuery());
        assertThat(asked)
                .containsEntry("response_type", "code")
                .containsEntry("code_challenge_method", "S256")
                .containsEntry("redirect_uri", CALLBACK.toString())
                .containsEntry("nonce", "n1")
                .doesNotContainKeys("prompt", "response_mode");
        assertThat(asked.get("code_challenge")).hasSize(43);
    }

    @Test
    void identifies_the_user_by_the_providers_subject_id() throws IOException {
        assertThat(signIn()).isInstanceOfSatisfying(Verdict.Authenticated.class, vouched -> {
            assertThat(vouched.claims().subject().id()).isEqualTo("4711");
            assertThat(vouched.claims().username()).isEqualTo("Ada");
            assertThat(vouched.session()).contains("there-1");
        });
    }

    @Test
    void reports_the_real_name_and_only_a_verified_address() throws IOException {
        for (boolean isVerified : List.of(true, false)) {
            server.tokenFactory = claims -> server.signed(claims.claim("name", "Ada King")
                    .claim("email", "ada@uni.example")
                    .claim("email_verified", isVerified)
                    .build());
            assertThat(((Verdict.Authenticated) signIn()).claims().author())
                    .isEqualTo(new Author("Ada King", isVerified ? "ada@uni.example" : ""));
        }
    }

    @Test
    void an_authorization_code_can_be_used_only_once() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = server.signIn(provider.start(attempt));
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Authenticated.class);
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Refused.class);
    }

    /// Returns ID tokens that are each invalid in a different way.
    static Stream<Arguments> lies() {
        return Stream.of(
                invalidToken(
                        "another issuer",
                        (server, claims) -> server.signed(
                                claims.issuer("https://other.example").build())),
                invalidToken(
                        "for another client",
                        (server, claims) ->
                                server.signed(claims.audience("other").build())),
                invalidToken(
                        "also for another client, and asked for by that one",
                        (server, claims) -> server.signed(claims.audience(List.of(FakeOidcServer.CLIENT, "other"))
                                .claim("azp", "other")
                                .build())),
                invalidToken(
                        "of another attempt",
                        (server, claims) ->
                                server.signed(claims.claim("nonce", "n2").build())),
                invalidToken(
                        "without the attempt",
                        (server, claims) ->
                                server.signed(claims.claim("nonce", null).build())),
                invalidToken(
                        "without a user",
                        (server, claims) -> server.signed(claims.subject(null).build())),
                invalidToken(
                        "long over",
                        (server, claims) -> server.signed(
                                claims.expirationTime(Date.from(Instant.now().minusSeconds(90)))
                                        .build())),
                invalidToken("unsigned", (server, claims) -> new PlainJWT(claims.build())),
                invalidToken(
                        "signed with another key",
                        (server, claims) -> FakeOidcServer.signed(claims.build(), FakeOidcServer.newKey())),
                invalidToken(
                        "signed with another key of the same name",
                        (server, claims) -> FakeOidcServer.signed(
                                claims.build(),
                                new com.nimbusds.jose.jwk.ECKey.Builder(FakeOidcServer.newKey())
                                        .keyID(server.key.getKeyID())
                                        .build())),
                invalidToken("signed with the client's secret", (server, claims) -> {
                    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
                    token.sign(new MACSigner(SECRET));
                    return token;
                }));
    }

    private interface TokenForger {
        com.nimbusds.jwt.JWT token(FakeOidcServer server, JWTClaimsSet.Builder claims)
                throws com.nimbusds.jose.JOSEException;
    }

    private static Arguments invalidToken(String name, TokenForger forger) {
        return Arguments.of(name, forger);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lies")
    void rejects_an_invalid_id_token(String name, TokenForger forger) throws IOException {
        server.tokenFactory = claims -> forger.token(server, claims);
        assertThat(signIn()).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void another_providers_answer_is_refused() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = new HashMap<>(server.signIn(provider.start(attempt)));
        back.put("iss", "https://other.example");
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void rejects_a_response_without_the_required_iss_parameter() throws IOException {
        server.metadata.put("authorization_response_iss_parameter_supported", true);
        assertThat(signIn()).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void rejects_a_provider_whose_issuer_differs_from_the_settings() {
        server.metadata.put("issuer", "https://other.example");
        assertThatThrownBy(() -> provider.start(attempt("n1", false)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("https://other.example");
    }

    @Test
    void fetches_rotated_signing_keys() throws IOException {
        assertThat(signIn()).isInstanceOf(Verdict.Authenticated.class);
        server.key = FakeOidcServer.newKey();
        assertThat(signIn()).isInstanceOf(Verdict.Authenticated.class);
    }

    @Test
    void tolerates_a_small_clock_skew() throws IOException {
        server.tokenFactory = claims -> server.signed(issued(claims, Duration.ofSeconds(11)));
        assertThat(signIn()).isInstanceOf(Verdict.Authenticated.class);
        server.tokenFactory = claims -> server.signed(issued(claims, Duration.ofSeconds(-11)));
        assertThat(signIn()).isInstanceOf(Verdict.Authenticated.class);
    }

    @Test
    void reports_a_large_clock_skew() throws IOException {
        server.tokenFactory = claims -> server.signed(issued(claims, Duration.ofMinutes(5)));
        assertThat(signIn())
                .isInstanceOfSatisfying(
                        Verdict.ClocksDiffer.class,
                        clocks -> assertThat(Duration.between(clocks.ours(), clocks.theirs()))
                                .isBetween(Duration.ofMinutes(4), Duration.ofMinutes(5)));
    }

    private static JWTClaimsSet issued(JWTClaimsSet.Builder claims, Duration off) {
        Instant now = Instant.now().plus(off);
        return claims.issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(60)))
                .build();
    }

    private Optional<Set<String>> groups() throws IOException {
        Verdict verdict = signIn();
        assertThat(verdict).isInstanceOf(Verdict.Authenticated.class);
        return ((Verdict.Authenticated) verdict).claims().groups();
    }

    @Test
    void groups_come_from_the_id_token() throws IOException {
        server.tokenFactory = claims -> server.signed(
                claims.claim("groups", List.of("/staff/stats", "b")).build());
        assertThat(groups()).contains(Set.of("/staff", "/staff/stats", "b"));
    }

    @Test
    void groups_come_from_the_userinfo_where_the_id_token_has_none() throws IOException {
        server.userInfo = Map.of("sub", "4711", "groups", List.of("stats"));
        assertThat(groups()).contains(Set.of("stats"));
    }

    @Test
    void rejects_userinfo_for_a_different_subject() throws IOException {
        server.userInfo = Map.of("sub", "4712", "groups", List.of("admin"));
        assertThat(signIn()).isNotInstanceOf(Verdict.Authenticated.class);
    }

    @Test
    void reads_groups_from_a_nested_claim() throws IOException {
        provider = provider("resource_access.carrel.roles");
        server.tokenFactory = claims ->
                server.signed(claims.claim("resource_access", Map.of("carrel", Map.of("roles", List.of("stats"))))
                        .build());
        assertThat(groups()).contains(Set.of("stats"));
    }

    @Test
    void a_missing_groups_claim_means_no_groups() throws IOException {
        assertThat(groups()).contains(Set.of());
    }

    @Test
    void groups_in_a_distributed_claim_are_unknown_rather_than_empty() throws IOException {
        server.tokenFactory = claims -> server.signed(
                claims.claim("_claim_names", Map.of("groups", "src1")).build());
        assertThat(groups()).isEmpty();
    }

    @Test
    void reauthentication_requires_a_recent_auth_time() throws IOException {
        SignInAttempt attempt = attempt("n1", true);
        URI page = provider.start(attempt);
        assertThat(page.getRawQuery()).contains("prompt=login");
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        assertThat(provider.finish(attempt, server.signIn(page))).isEqualTo(new Verdict.Unconfirmed(Optional.empty()));
        server.tokenFactory = claims -> server.signed(
                claims.claim("auth_time", yesterday.getEpochSecond()).build());
        assertThat(provider.finish(attempt, server.signIn(page))).isInstanceOf(Verdict.Refused.class);
        server.tokenFactory = claims -> server.signed(
                claims.claim("auth_time", Instant.now().getEpochSecond()).build());
        assertThat(provider.finish(attempt, server.signIn(page))).isInstanceOf(Verdict.Authenticated.class);
    }

    @Test
    void reports_configuration_problems_before_any_sign_in() throws IOException {
        assertThat(provider.findProblems()).isEmpty();
        server.knowsClient = false;
        assertThat(provider.findProblems())
                .singleElement()
                .asString()
                .contains("Bad secret")
                .contains("client-secret-file");
        Files.delete(directory.resolve("secret"));
        assertThat(provider.findProblems()).singleElement().asString().contains("could not read the client secret");
        OidcProvider notYetAsked = provider("groups");
        server.close();
        assertThat(notYetAsked.findProblems()).singleElement().asString().contains("is not responding");
    }

    @Test
    void reports_a_sign_in_that_the_user_declined() {
        assertThat(provider.finish(attempt("n1", false), Map.of("error", "access_denied")))
                .isInstanceOf(Verdict.Declined.class);
    }

    @Test
    void distinguishes_an_unreachable_provider_from_a_rejection() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = server.signIn(provider.start(attempt));
        server.close();
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Unreachable.class);
    }

    @Test
    void sign_out_sends_the_id_token_hint_even_with_300_groups() throws Exception {
        List<String> groups =
                IntStream.range(0, 300).mapToObj(n -> "/institute/group-" + n).toList();
        server.tokenFactory =
                claims -> server.signed(claims.claim("groups", groups).build());
        Verdict.Authenticated vouched = (Verdict.Authenticated) signIn();
        Map<String, String> asked =
                FakeOidcServer.parameters(provider.signOut(vouched.hint(), PORTAL.resolve("/sign-out"))
                        .orElseThrow()
                        .getRawQuery());
        assertThat(asked).containsEntry("post_logout_redirect_uri", PORTAL + "/sign-out");
        SignedJWT hint = SignedJWT.parse(asked.get("id_token_hint"));
        assertThat(hint.getJWTClaimsSet().getStringListClaim("groups")).hasSize(300);
        assertThat(hint.verify(new com.nimbusds.jose.crypto.ECDSAVerifier(server.key.toPublicJWK())))
                .isTrue();
    }

    @Test
    void an_oversized_hint_is_not_decompressed() throws Exception {
        String hint = ((Verdict.Authenticated) signIn()).hint();
        String longer = hint + "A".repeat(RedirectProvider.MAX_HINT_LENGTH);
        assertThat(provider.signOut(hint, PORTAL).orElseThrow().getRawQuery()).contains("id_token_hint");
        assertThat(provider.signOut(longer, PORTAL).orElseThrow().getRawQuery()).doesNotContain("id_token_hint");
    }

    private Status refresh() {
        return provider.find(new Subject(UNI, "4711"), Optional.of("r1"));
    }

    @Test
    void a_refresh_returns_the_current_groups() {
        server.userInfo = Map.of("sub", "4711", "preferred_username", "ada", "groups", List.of("new"));
        assertThat(refresh()).isInstanceOfSatisfying(Status.Active.class, active -> {
            assertThat(active.claims().groups()).contains(Set.of("new"));
            assertThat(active.refreshToken()).contains("r2");
            assertThat(active.accessToken()).map(AccessToken::text).contains("next");
        });
    }

    @Test
    void ignores_a_refresh_response_for_a_different_subject() {
        server.refreshSubject = "4711";
        assertThat(refresh()).isInstanceOf(Status.Active.class);
        server.refreshSubject = "4712";
        assertThat(refresh()).isInstanceOf(Status.Unreachable.class);
    }

    /// Some providers return no ID token on a refresh, and the userinfo response may contain only the subject.
    @Test
    void a_refresh_without_groups_removes_no_groups() {
        assertThat(refresh())
                .isInstanceOfSatisfying(
                        Status.Active.class,
                        active -> assertThat(active.claims().groups()).isEmpty());
    }

    /// The error descriptions are those that Keycloak sends.
    @Test
    void distinguishes_a_disabled_user_from_an_ended_provider_session() {
        server.refusal = "User disabled";
        assertThat(refresh()).isInstanceOf(Status.Disabled.class);
        server.refusal = "Session not active";
        assertThat(refresh()).isInstanceOf(Status.Unknown.class);
        server.close();
        assertThat(refresh()).isInstanceOf(Status.Unreachable.class);
    }

    @Test
    void a_logout_token_identifies_the_provider_session() throws Exception {
        assertThat(provider.verifyLogoutToken(
                        server.signed(logout().claim("sid", "there-1").build()).serialize()))
                .isEqualTo("there-1");
        String stranger = FakeOidcServer.signed(logout().claim("sid", "there-1").build(), FakeOidcServer.newKey())
                .serialize();
        assertThatThrownBy(() -> provider.verifyLogoutToken(stranger)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> provider.verifyLogoutToken("nonsense")).isInstanceOf(IOException.class);
    }

    private JWTClaimsSet.Builder logout() {
        return new JWTClaimsSet.Builder()
                .issuer(server.issuer().toString())
                .audience(FakeOidcServer.CLIENT)
                .subject("4711")
                .jwtID("j1")
                .issueTime(new Date())
                .expirationTime(Date.from(Instant.now().plusSeconds(60)))
                .claim("events", Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of()));
    }

    @Test
    void a_very_old_or_already_expired_token_is_reported_as_clock_skew() throws IOException {
        server.tokenFactory = claims -> server.signed(
                claims.issueTime(Date.from(Instant.now().minusSeconds(660))).build());
        assertThat(signIn()).isInstanceOf(Verdict.ClocksDiffer.class);
        server.tokenFactory = claims -> server.signed(issued(claims, Duration.ofMinutes(-5)));
        assertThat(signIn()).isInstanceOf(Verdict.ClocksDiffer.class);
    }

    @Test
    void an_issuer_for_all_tenants_and_a_missing_signing_key_are_explained() {
        server.metadata.put("id_token_signing_alg_values_supported", List.of("HS256"));
        assertThat(provider.findProblems()).singleElement().asString().contains("select an RSA or EC signing key");
        server.metadata.put("issuer", server.issuer() + "/{tenantid}/v2.0");
        assertThat(provider.findProblems()).singleElement().asString().contains("your tenant's own issuer");
    }
}
