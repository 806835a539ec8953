package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestAuthenticatorTest {
    private static final UserId ADA = new UserId("ada");

    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private final Map<UserId, Account> accounts = new HashMap<>();
    private Auth auth;

    @BeforeEach
    void open() throws IOException {
        accounts.put(ADA, new Account(ADA, Set.of("admin"), "1"));
        auth = new Auth(
                directory,
                ReplicatedStore.open(directory.resolve("store"), clock),
                Accounts.BY_NAME,
                Optional.empty(),
                user -> Optional.ofNullable(accounts.get(user)),
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                clock,
                Audit.NONE);
    }

    @Test
    void a_request_without_credentials_is_anonymous() {
        assertThat(identify(TestRequest.get("/"))).isInstanceOf(Identity.Nobody.class);
        assertThat(identify(TestRequest.get("/").with("Cookie", "carrel_portalx=1; theme=dark")))
                .isInstanceOf(Identity.Nobody.class);
    }

    /// The gateway would otherwise refuse a call to a public API that has a header for a reverse proxy.
    @Test
    void an_expired_portal_cookie_counts_as_missing() {
        TestRequest request = signedIn(TestRequest.get("/")).with("Authorization", "Basic YTpi");
        clock.advance(PortalCookie.LIFETIME);
        assertThat(identify(request)).isInstanceOf(Identity.Nobody.class);
    }

    @Test
    void a_token_grants_its_scopes_but_never_more_than_its_user_has() throws IOException {
        String token = auth.tokens()
                .create(ADA, Set.of(Scope.USE, Scope.ADMIN), Duration.ofDays(1))
                .token();
        TestRequest request = TestRequest.get("/").with("Authorization", "Bearer " + token);
        assertThat(known(request).principal().scopes()).containsExactlyInAnyOrder(Scope.USE, Scope.ADMIN);
        assertThat(known(request).authMethod()).isEqualTo(AuthMethod.TOKEN);
        TestRequest bare = TestRequest.get("/").with("Authorization", token);
        assertThat(known(bare)).as("as older clients send it").isEqualTo(known(request));
        accounts.put(ADA, new Account(ADA, Set.of(), "1"));
        assertThat(known(request).principal().scopes()).containsExactly(Scope.USE);
        accounts.clear();
        assertThat(identify(request)).isInstanceOf(Identity.Refused.class);
    }

    @Test
    void rejects_an_invalid_token_even_with_a_valid_cookie() {
        TestRequest request = signedIn(TestRequest.get("/")).with("Authorization", "bearer carrel_" + "a".repeat(43));
        assertThat(identify(request)).isEqualTo(new Identity.Refused(401, "the token is unknown, revoked or expired"));
    }

    @Test
    void rejects_two_authorization_headers_if_one_has_a_carrel_token() throws IOException {
        String token =
                auth.tokens().create(ADA, Set.of(Scope.USE), Duration.ofDays(1)).token();
        TestRequest request =
                TestRequest.get("/").with("Authorization", "Bearer " + token).with("Authorization", "Basic eDp5");
        assertThat(identify(request))
                .isInstanceOfSatisfying(
                        Identity.Refused.class, it -> assertThat(it.status()).isEqualTo(400));
    }

    @Test
    void two_cookies_of_one_name_are_refused() {
        String cookie = "carrel_portal="
                + value(auth.newSignInCookie(accounts.get(ADA), TestRequest.get("/"))
                        .value());
        for (TestRequest twice : List.of(
                TestRequest.get("/").with("Cookie", cookie + "; carrel_portal=x"),
                TestRequest.get("/").with("Cookie", cookie).with("Cookie", cookie)))
            assertThat(identify(twice))
                    .isInstanceOfSatisfying(
                            Identity.Refused.class,
                            it -> assertThat(it.status()).isEqualTo(400));
    }

    @Test
    void ignores_an_authorization_header_meant_for_the_app() {
        TestRequest request = signedIn(TestRequest.get("/")).with("Authorization", "token abc");
        assertThat(known(request).authMethod()).isEqualTo(AuthMethod.COOKIE);
        assertThat(identify(TestRequest.get("/").with("Authorization", "Basic YWRhOnB3")))
                .isInstanceOf(Identity.Nobody.class);
    }

    @Test
    void a_forged_or_foreign_cookie_is_refused() throws IOException {
        Path elsewhere = directory.resolve("other");
        Auth other = new Auth(
                elsewhere,
                Stores.inMemory(clock),
                Accounts.BY_NAME,
                Optional.empty(),
                user -> Optional.ofNullable(accounts.get(user)),
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                clock,
                Audit.NONE);
        String foreign = value(
                other.newSignInCookie(accounts.get(ADA), TestRequest.get("/")).value());
        for (String cookie : List.of(foreign, "", "ada", "a.b.c", foreign.substring(0, foreign.length() - 5)))
            assertThat(identify(TestRequest.get("/").with("Cookie", "carrel_portal=" + cookie)))
                    .as(cookie)
                    .isInstanceOf(Identity.Refused.class);
    }

    @Test
    void ignores_a_cookie_without_the_host_prefix_on_https() {
        String value = value(
                auth.newSignInCookie(accounts.get(ADA), TestRequest.get("/")).value());
        TestRequest request = TestRequest.get("/").at("https", "lab.example");
        assertThat(identify(request.with("Cookie", "carrel_portal=" + value))).isInstanceOf(Identity.Nobody.class);
        assertThat(identify(request.with("Cookie", "carrel_portal=x; __Host-carrel_portal=" + value)))
                .isInstanceOf(Identity.Known.class);
    }

    @Test
    void the_portal_cookie_is_ignored_on_a_session_origin() {
        SessionId session = SessionId.of(new byte[10]);
        TestRequest request = signedIn(TestRequest.get("/"));
        assertThat(auth.identities().identify(request, new Origin.OfSession(session)))
                .isInstanceOf(Identity.Nobody.class);
    }

    @Test
    void a_session_cookie_is_valid_only_for_its_session() throws IOException {
        Signer signer = Signer.open(directory.resolve("key"));
        OriginCookie cookies = new OriginCookie(signer, clock);
        TestRequest head = TestRequest.get("/");
        SignedIn portal = auth.identities()
                .verifyPortalCookie(signedIn(head))
                .orElseThrow()
                .signedIn();
        SessionId session = SessionId.of(new byte[10]);
        String cookie =
                value(cookies.write(portal, new Origin.OfSession(session), head).value());
        assertThat(cookies.read(cookie, new Origin.OfSession(session), head)).isPresent();
        SessionId other = SessionId.of(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
        assertThat(cookies.read(cookie, new Origin.OfSession(other), head)).isEmpty();
    }

    @Test
    void signing_out_ends_access_only_for_that_sign_in() throws IOException {
        TestRequest one = signedIn(TestRequest.get("/"));
        TestRequest other = signedIn(TestRequest.get("/"));
        CredentialStatus status = known(one).credentialStatus();
        CredentialStatus stays = known(other).credentialStatus();
        assertThat(status).isEqualTo(known(one).credentialStatus()).isNotEqualTo(stays);
        long before = auth.identities().version();
        auth.signOut(one);
        assertThat(auth.identities().version()).isGreaterThan(before);
        assertThat(status.isValid()).isFalse();
        assertThat(stays.isValid()).isTrue();
    }

    @Test
    void access_by_token_ends_when_the_token_is_revoked_or_expires() throws IOException {
        CredentialStatus revoked = statusOfToken(Duration.ofDays(2));
        CredentialStatus expiring = statusOfToken(Duration.ofDays(1));
        String id = auth.tokens().list(ADA).stream()
                .filter(it -> it.expires().isAfter(clock.instant().plus(Duration.ofDays(1))))
                .findFirst()
                .orElseThrow()
                .id();
        assertThat(revoked.isValid()).isTrue();
        long before = auth.identities().version();
        auth.tokens().revoke(ADA, id);
        assertThat(auth.identities().version()).isGreaterThan(before);
        assertThat(revoked.isValid()).isFalse();
        assertThat(expiring.isValid()).isTrue();
        clock.advance(Duration.ofDays(1));
        assertThat(expiring.isValid()).isFalse();
    }

    @Test
    void access_ends_when_the_account_password_or_permissions_change() throws IOException {
        CredentialStatus removed = known(signedIn(TestRequest.get("/"))).credentialStatus();
        assertThat(removed.isValid()).isTrue();
        Account ada = accounts.remove(ADA);
        assertThat(removed.isValid()).isFalse();
        accounts.put(ADA, new Account(ADA, ada.groups(), "2"));
        assertThat(removed.isValid()).as("another password").isFalse();
        accounts.put(ADA, new Account(ADA, Set.of(), ada.stamp()));
        assertThat(removed.isValid()).as("an administrator no more").isFalse();
        accounts.put(ADA, ada);
        assertThat(removed.isValid()).isTrue();
        clock.advance(PortalCookie.MAX_SIGN_IN_AGE);
        assertThat(removed.isValid()).as("the password was given too long ago").isFalse();
    }

    private CredentialStatus statusOfToken(Duration life) throws IOException {
        String token = auth.tokens().create(ADA, Set.of(Scope.USE), life).token();
        return known(TestRequest.get("/").with("Authorization", "Bearer " + token))
                .credentialStatus();
    }

    @Test
    void unsafe_requests_need_origin_token_and_json() {
        TestRequest post = signedIn(TestRequest.post("/api/v1/sessions")).as("ada");
        String token = auth.csrf().tokenFor(post);
        TestRequest meant = post.with("Origin", "http://localhost:8080").with(ApiProtocol.CSRF_HEADER, token);
        assertThat(auth.csrf().checkRequest(meant.json("{}")).map(Message::text))
                .isEmpty();
        assertThat(auth.csrf().checkRequest(meant).map(Message::text))
                .as("no body")
                .isEmpty();
        assertThat(auth.csrf().checkRequest(meant.body("text/plain", "{}")).map(Message::text))
                .isPresent();
        assertThat(auth.csrf()
                        .checkRequest(meant.body("multipart/form-data; boundary=x", "{}"))
                        .map(Message::text))
                .isPresent();
        assertThat(auth.csrf().checkRequest(meant.with("Content-Length", "3")).map(Message::text))
                .as("no type")
                .isPresent();
        assertThat(auth.csrf()
                        .checkRequest(meant.with("Sec-Fetch-Site", "same-site"))
                        .map(Message::text))
                .isPresent();
        assertThat(auth.csrf()
                        .checkRequest(post.with("Origin", "http://localhost:8080"))
                        .map(Message::text))
                .isPresent();
        assertThat(auth.csrf()
                        .checkRequest(post.with(ApiProtocol.CSRF_HEADER, token))
                        .map(Message::text))
                .isPresent();
        assertThat(auth.csrf()
                        .checkRequest(meant.with("Origin", "http://localhost:8080"))
                        .map(Message::text))
                .as("two")
                .isPresent();
        for (String origin : List.of("null", "http://localhost", "http://localhost:8081", "https://localhost:8080"))
            assertThat(auth.csrf()
                            .checkRequest(post.with("Origin", origin).with(ApiProtocol.CSRF_HEADER, token))
                            .map(Message::text))
                    .as(origin)
                    .isPresent();
    }

    @Test
    void a_csrf_token_is_valid_only_for_its_sign_in() {
        TestRequest one = signedIn(TestRequest.post("/")).as("ada");
        TestRequest other = signedIn(TestRequest.post("/")).as("ada").with("Origin", "http://localhost:8080");
        assertThat(auth.csrf()
                        .checkRequest(
                                other.with(ApiProtocol.CSRF_HEADER, auth.csrf().tokenFor(one)))
                        .map(Message::text))
                .isPresent();
    }

    @Test
    void bearer_token_requests_need_no_csrf_token() {
        TestRequest request = TestRequest.post("/").by(accounts.get(ADA).principal(), AuthMethod.TOKEN);
        assertThat(auth.csrf().checkRequest(request).map(Message::text)).isEmpty();
    }

    private TestRequest signedIn(TestRequest request) {
        return request.with(
                "Cookie",
                "a=b; carrel_portal="
                        + value(auth.newSignInCookie(accounts.get(ADA), request).value()));
    }

    private Identity identify(TestRequest request) {
        return auth.identities().identify(request, Origin.PORTAL);
    }

    private Identity.Known known(TestRequest request) {
        return (Identity.Known) identify(request);
    }

    private static String value(String setCookie) {
        return setCookie.substring(setCookie.indexOf('=') + 1, setCookie.indexOf(';'));
    }
}
