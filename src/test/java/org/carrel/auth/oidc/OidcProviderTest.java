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

    private ProviderDouble there;
    private OidcProvider provider;

    @BeforeEach
    void open() throws IOException {
        there = new ProviderDouble();
        provider = provider("groups");
    }

    @AfterEach
    void close() {
        there.close();
    }

    private OidcProvider provider(String groups) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), SECRET + "\n");
        OidcSettings oidc = new OidcSettings(
                there.issuer(),
                ProviderDouble.CLIENT,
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

    private static SignInAttempt attempt(String nonce, boolean anew) {
        return new SignInAttempt(UNI, "s".repeat(43), nonce, "v".repeat(43), Instant.now(), anew, CALLBACK, "/");
    }

    private Verdict signIn() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        return provider.finish(attempt, there.signIn(provider.begin(attempt)));
    }

    @Test
    void the_browser_is_led_there_with_a_challenge_and_our_own_address() throws IOException {
        Map<String, String> asked =
                ProviderDouble.parameters(provider.begin(attempt("n1", false)).getRawQuery());
        assertThat(asked)
                .containsEntry("response_type", "code")
                .containsEntry("code_challenge_method", "S256")
                .containsEntry("redirect_uri", CALLBACK.toString())
                .containsEntry("nonce", "n1")
                .doesNotContainKeys("prompt", "response_mode");
        assertThat(asked.get("code_challenge")).hasSize(43);
    }

    @Test
    void who_signed_in_there_is_known_by_the_providers_own_id() throws IOException {
        assertThat(signIn()).isInstanceOfSatisfying(Verdict.Vouched.class, vouched -> {
            assertThat(vouched.claims().subject().id()).isEqualTo("4711");
            assertThat(vouched.claims().username()).isEqualTo("Ada");
            assertThat(vouched.session()).contains("there-1");
        });
    }

    @Test
    void a_code_counts_once() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = there.signIn(provider.begin(attempt));
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Vouched.class);
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Refused.class);
    }

    /// Of each of them something else would have to be believed.
    static Stream<Arguments> lies() {
        return Stream.of(
                lie(
                        "another issuer",
                        (there, claims) -> there.signed(
                                claims.issuer("https://other.example").build())),
                lie(
                        "for another client",
                        (there, claims) -> there.signed(claims.audience("other").build())),
                lie(
                        "also for another client, and asked for by that one",
                        (there, claims) -> there.signed(claims.audience(List.of(ProviderDouble.CLIENT, "other"))
                                .claim("azp", "other")
                                .build())),
                lie(
                        "of another attempt",
                        (there, claims) ->
                                there.signed(claims.claim("nonce", "n2").build())),
                lie(
                        "without the attempt",
                        (there, claims) ->
                                there.signed(claims.claim("nonce", null).build())),
                lie(
                        "without a user",
                        (there, claims) -> there.signed(claims.subject(null).build())),
                lie(
                        "long over",
                        (there, claims) -> there.signed(
                                claims.expirationTime(Date.from(Instant.now().minusSeconds(90)))
                                        .build())),
                lie("unsigned", (there, claims) -> new PlainJWT(claims.build())),
                lie(
                        "signed with another key",
                        (there, claims) -> ProviderDouble.signed(claims.build(), ProviderDouble.newKey())),
                lie(
                        "signed with another key of the same name",
                        (there, claims) -> ProviderDouble.signed(
                                claims.build(),
                                new com.nimbusds.jose.jwk.ECKey.Builder(ProviderDouble.newKey())
                                        .keyID(there.key.getKeyID())
                                        .build())),
                lie("signed with the client's secret", (there, claims) -> {
                    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
                    token.sign(new MACSigner(SECRET));
                    return token;
                }));
    }

    private interface Lie {
        com.nimbusds.jwt.JWT token(ProviderDouble there, JWTClaimsSet.Builder claims)
                throws com.nimbusds.jose.JOSEException;
    }

    private static Arguments lie(String name, Lie lie) {
        return Arguments.of(name, lie);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lies")
    void nobody_is_let_in_by_a_token(String name, Lie lie) throws IOException {
        there.maker = claims -> lie.token(there, claims);
        assertThat(signIn()).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void another_providers_answer_is_refused() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = new HashMap<>(there.signIn(provider.begin(attempt)));
        back.put("iss", "https://other.example");
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void an_answer_that_should_name_its_provider_and_does_not_is_refused() throws IOException {
        there.metadata.put("authorization_response_iss_parameter_supported", true);
        assertThat(signIn()).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void a_provider_with_another_name_than_in_the_settings_is_not_asked() {
        there.metadata.put("issuer", "https://other.example");
        assertThatThrownBy(() -> provider.begin(attempt("n1", false)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("https://other.example");
    }

    @Test
    void renewed_keys_are_found() throws IOException {
        assertThat(signIn()).isInstanceOf(Verdict.Vouched.class);
        there.key = ProviderDouble.newKey();
        assertThat(signIn()).isInstanceOf(Verdict.Vouched.class);
    }

    @Test
    void a_clock_that_is_a_little_off_lets_people_in() throws IOException {
        there.maker = claims -> there.signed(issued(claims, Duration.ofSeconds(11)));
        assertThat(signIn()).isInstanceOf(Verdict.Vouched.class);
        there.maker = claims -> there.signed(issued(claims, Duration.ofSeconds(-11)));
        assertThat(signIn()).isInstanceOf(Verdict.Vouched.class);
    }

    @Test
    void a_clock_that_is_far_off_is_named() throws IOException {
        there.maker = claims -> there.signed(issued(claims, Duration.ofMinutes(5)));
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
        assertThat(verdict).isInstanceOf(Verdict.Vouched.class);
        return ((Verdict.Vouched) verdict).claims().groups();
    }

    @Test
    void groups_come_from_the_id_token() throws IOException {
        there.maker = claims -> there.signed(
                claims.claim("groups", List.of("/staff/stats", "b")).build());
        assertThat(groups()).contains(Set.of("/staff", "/staff/stats", "b"));
    }

    @Test
    void groups_come_from_the_userinfo_where_the_id_token_has_none() throws IOException {
        there.userInfo = Map.of("sub", "4711", "groups", List.of("stats"));
        assertThat(groups()).contains(Set.of("stats"));
    }

    @Test
    void userinfo_of_somebody_else_lets_nobody_in() throws IOException {
        there.userInfo = Map.of("sub", "4712", "groups", List.of("admin"));
        assertThat(signIn()).isNotInstanceOf(Verdict.Vouched.class);
    }

    @Test
    void groups_may_lie_deeper() throws IOException {
        provider = provider("resource_access.carrel.roles");
        there.maker = claims ->
                there.signed(claims.claim("resource_access", Map.of("carrel", Map.of("roles", List.of("stats"))))
                        .build());
        assertThat(groups()).contains(Set.of("stats"));
    }

    @Test
    void who_is_in_no_group_is_in_none() throws IOException {
        assertThat(groups()).contains(Set.of());
    }

    @Test
    void groups_that_are_kept_back_are_not_none() throws IOException {
        there.maker = claims -> there.signed(
                claims.claim("_claim_names", Map.of("groups", "src1")).build());
        assertThat(groups()).isEmpty();
    }

    @Test
    void who_is_asked_again_must_have_given_the_password_again() throws IOException {
        SignInAttempt attempt = attempt("n1", true);
        URI page = provider.begin(attempt);
        assertThat(page.getRawQuery()).contains("prompt=login");
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        assertThat(provider.finish(attempt, there.signIn(page))).isEqualTo(new Verdict.Unconfirmed(Optional.empty()));
        there.maker = claims -> there.signed(
                claims.claim("auth_time", yesterday.getEpochSecond()).build());
        assertThat(provider.finish(attempt, there.signIn(page))).isInstanceOf(Verdict.Refused.class);
        there.maker = claims -> there.signed(
                claims.claim("auth_time", Instant.now().getEpochSecond()).build());
        assertThat(provider.finish(attempt, there.signIn(page))).isInstanceOf(Verdict.Vouched.class);
    }

    @Test
    void what_keeps_everybody_out_is_told_before_anybody_comes() throws IOException {
        assertThat(provider.faults()).isEmpty();
        there.knowsClient = false;
        assertThat(provider.faults())
                .singleElement()
                .asString()
                .contains("Bad secret")
                .contains("client-secret-file");
        Files.delete(directory.resolve("secret"));
        assertThat(provider.faults()).singleElement().asString().contains("could not read the client secret");
        OidcProvider notYetAsked = provider("groups");
        there.close();
        assertThat(notYetAsked.faults()).singleElement().asString().contains("is not responding");
    }

    @Test
    void who_turned_back_there_is_told_so() {
        assertThat(provider.finish(attempt("n1", false), Map.of("error", "access_denied")))
                .isInstanceOf(Verdict.Declined.class);
    }

    @Test
    void a_provider_that_is_down_is_told_from_one_that_refuses() throws IOException {
        SignInAttempt attempt = attempt("n1", false);
        Map<String, String> back = there.signIn(provider.begin(attempt));
        there.close();
        assertThat(provider.finish(attempt, back)).isInstanceOf(Verdict.Unreachable.class);
    }

    @Test
    void the_provider_is_told_at_the_sign_out_who_it_is_also_with_300_groups() throws Exception {
        List<String> groups =
                IntStream.range(0, 300).mapToObj(n -> "/institute/group-" + n).toList();
        there.maker = claims -> there.signed(claims.claim("groups", groups).build());
        Verdict.Vouched vouched = (Verdict.Vouched) signIn();
        Map<String, String> asked =
                ProviderDouble.parameters(provider.signOut(vouched.hint(), PORTAL.resolve("/sign-out"))
                        .orElseThrow()
                        .getRawQuery());
        assertThat(asked).containsEntry("post_logout_redirect_uri", PORTAL + "/sign-out");
        SignedJWT hint = SignedJWT.parse(asked.get("id_token_hint"));
        assertThat(hint.getJWTClaimsSet().getStringListClaim("groups")).hasSize(300);
        assertThat(hint.verify(new com.nimbusds.jose.crypto.ECDSAVerifier(there.key.toPublicJWK())))
                .isTrue();
    }

    @Test
    void a_hint_that_is_longer_than_ours_is_not_inflated() throws Exception {
        String hint = ((Verdict.Vouched) signIn()).hint();
        String longer = hint + "A".repeat(RedirectProvider.HINT_MOST);
        assertThat(provider.signOut(hint, PORTAL).orElseThrow().getRawQuery()).contains("id_token_hint");
        assertThat(provider.signOut(longer, PORTAL).orElseThrow().getRawQuery()).doesNotContain("id_token_hint");
    }

    private Status ask() {
        return provider.find(new Subject(UNI, "4711"), Optional.of("r1"));
    }

    @Test
    void a_later_look_brings_the_groups_of_today() {
        there.userInfo = Map.of("sub", "4711", "preferred_username", "ada", "groups", List.of("new"));
        assertThat(ask()).isInstanceOfSatisfying(Status.Active.class, active -> {
            assertThat(active.claims().groups()).contains(Set.of("new"));
            assertThat(active.refreshToken()).contains("r2");
            assertThat(active.accessToken()).map(AccessToken::text).contains("next");
        });
    }

    @Test
    void a_later_look_that_tells_of_somebody_else_counts_for_nobody() {
        there.refreshedFor = "4711";
        assertThat(ask()).isInstanceOf(Status.Active.class);
        there.refreshedFor = "4712";
        assertThat(ask()).isInstanceOf(Status.Unreachable.class);
    }

    /// Some bring no ID token then, and userinfo needn't tell more than whose it is.
    @Test
    void a_later_look_that_tells_no_groups_takes_none_away() {
        assertThat(ask())
                .isInstanceOfSatisfying(
                        Status.Active.class,
                        active -> assertThat(active.claims().groups()).isEmpty());
    }

    /// As Keycloak says it.
    @Test
    void who_is_disabled_there_is_told_from_whose_session_there_has_ended() {
        there.refusal = "User disabled";
        assertThat(ask()).isInstanceOf(Status.Disabled.class);
        there.refusal = "Session not active";
        assertThat(ask()).isInstanceOf(Status.Unknown.class);
        there.close();
        assertThat(ask()).isInstanceOf(Status.Unreachable.class);
    }

    @Test
    void a_sign_out_by_the_provider_names_the_session_there() throws Exception {
        assertThat(provider.endedSession(
                        there.signed(logout().claim("sid", "there-1").build()).serialize()))
                .isEqualTo("there-1");
        String stranger = ProviderDouble.signed(logout().claim("sid", "there-1").build(), ProviderDouble.newKey())
                .serialize();
        assertThatThrownBy(() -> provider.endedSession(stranger)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> provider.endedSession("nonsense")).isInstanceOf(IOException.class);
    }

    private JWTClaimsSet.Builder logout() {
        return new JWTClaimsSet.Builder()
                .issuer(there.issuer().toString())
                .audience(ProviderDouble.CLIENT)
                .subject("4711")
                .jwtID("j1")
                .issueTime(new Date())
                .expirationTime(Date.from(Instant.now().plusSeconds(60)))
                .claim("events", Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of()));
    }

    @Test
    void a_token_that_is_very_old_or_expired_on_arrival_points_to_the_clocks() throws IOException {
        there.maker = claims -> there.signed(
                claims.issueTime(Date.from(Instant.now().minusSeconds(660))).build());
        assertThat(signIn()).isInstanceOf(Verdict.ClocksDiffer.class);
        there.maker = claims -> there.signed(issued(claims, Duration.ofMinutes(-5)));
        assertThat(signIn()).isInstanceOf(Verdict.ClocksDiffer.class);
    }

    @Test
    void an_issuer_for_all_tenants_and_a_missing_signing_key_are_explained() {
        there.metadata.put("id_token_signing_alg_values_supported", List.of("HS256"));
        assertThat(provider.faults()).singleElement().asString().contains("select an RSA or EC signing key");
        there.metadata.put("issuer", there.issuer() + "/{tenantid}/v2.0");
        assertThat(provider.faults()).singleElement().asString().contains("your tenant's own issuer");
    }
}
