package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.domain.route.Origin;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignInPagesTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser browser;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        browser = fixture.newBrowser();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void the_home_page_redirects_a_signed_out_user_to_sign_in() {
        Answer.Whole answer = browser.send(TestRequest.get("/").navigation());
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).isEqualTo("/sign-in?next=%2F");
    }

    @Test
    void a_request_with_an_h2c_upgrade_is_also_redirected_to_sign_in() {
        Answer.Whole answer =
                browser.send(TestRequest.get("/").with("Upgrade", "h2c").with("Connection", "Upgrade, HTTP2-Settings"));
        assertThat(header(answer, "Location")).isEqualTo("/sign-in?next=%2F");
    }

    @Test
    void signing_in_redirects_to_the_requested_page() {
        Answer.Whole answer = browser.signIn("ada", "ada-pw", "/app/faithful");
        assertThat(answer.status()).isEqualTo(303);
        assertThat(header(answer, "Location")).isEqualTo("/app/faithful");
        assertThat(text(browser.visit("/"))).contains("\"user\":\"ada\"");
    }

    @Test
    void the_portal_cookie_is_host_only_and_http_only() {
        assertThat(header(browser.signIn("ada"), "Set-Cookie"))
                .startsWith("carrel_portal=")
                .contains("; Path=/; Max-Age=604800; HttpOnly; SameSite=Lax")
                .doesNotContain("Domain");
    }

    @Test
    void on_https_the_cookie_is_secure_and_has_the_host_prefix() {
        Answer.Whole answer = fixture.send(TestRequest.post("/sign-in")
                .at("https", "lab.example")
                .with("Origin", "https://lab.example")
                .form("user=ada&password=ada-pw&next=/"));
        assertThat(header(answer, "Set-Cookie"))
                .startsWith("__Host-carrel_portal=")
                .contains("; Secure");
    }

    @Test
    void a_wrong_password_shows_the_form_again_with_an_error() {
        Answer.Whole answer = browser.signIn("ada", "nope", "/app/faithful");
        assertThat(answer.status()).isEqualTo(401);
        assertThat(text(answer)).contains("\"problem\":\"wrong\"").contains("/app/faithful");
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void an_unknown_user_gets_the_same_response_as_a_wrong_password() {
        assertThat(text(browser.signIn("nobody", "x", "/"))
                        .replace("nobody", "ada")
                        .replaceAll("nonce[^;>]*", ""))
                .isEqualTo(text(browser.signIn("ada", "x", "/")).replaceAll("nonce[^;>]*", ""));
    }

    @Test
    void audits_each_sign_in_attempt_and_the_sign_out_without_secrets() {
        browser.signIn("ada", "wrong-secret", "/");
        browser.signIn("secret-in-the-wrong-field", "x", "/");
        browser.signIn("ada");
        String token = fixture.auth.csrf().tokenFor(browser.withCookies(TestRequest.get("/")));
        browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiProtocol.CSRF_HEADER, token)
                .json("{}"));
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word() + " " + entry.who() + " " + entry.outcome())
                .containsExactly("sign-in ada wrong", "sign-in  wrong", "sign-in ada ok", "sign-out ada ok");
        assertThat(fixture.audited).allSatisfy(entry -> {
            assertThat(entry.more()).containsKeys("from", "request");
            assertThat(entry.toString()).doesNotContain("secret", "ada-pw");
        });
    }

    @Test
    void repeated_failures_also_throttle_the_correct_password() {
        for (int i = 0; i < 5; i++) browser.signIn("ada", "nope", "/");
        Answer.Whole answer = browser.signIn("ada");
        assertThat(answer.status()).isEqualTo(429);
        assertThat(header(answer, "Retry-After")).isEqualTo("1");
        fixture.clock.advance(Duration.ofSeconds(1));
        assertThat(browser.signIn("ada").status()).isEqualTo(303);
    }

    @ParameterizedTest
    @ValueSource(strings = {"//evil", "/\\evil", "https:evil", "/\r\nX: y", "javascript:alert(1)"})
    void the_next_parameter_cannot_redirect_to_another_site(String next) {
        assertThat(header(browser.signIn("ada", "ada-pw", next), "Location")).isEqualTo("/");
        Answer.Whole page = browser.send(TestRequest.get("/sign-in?next=" + PortalLinks.encoded(next)));
        assertThat(header(page, "Location")).isEqualTo("/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "http://evil.example", "https://localhost:8080", "http://localhost:8081", ""})
    void rejects_a_sign_in_form_from_another_origin(String origin) {
        TestRequest request = TestRequest.post("/sign-in");
        if (!origin.isEmpty()) request = request.with("Origin", origin);
        Answer.Whole answer = fixture.send(request.form("user=ada&password=ada-pw&next=/"));
        assertThat(answer.status()).isEqualTo(403);
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void rejects_a_sign_in_form_whose_fetch_metadata_is_cross_site() {
        Answer.Whole answer = fixture.send(TestRequest.post("/sign-in")
                .with("Origin", "http://localhost:8080")
                .with("Sec-Fetch-Site", "cross-site")
                .form("user=ada&password=ada-pw&next=/"));
        assertThat(answer.status()).isEqualTo(403);
    }

    @Test
    void a_portal_cookie_is_invalid_after_sign_out() throws IOException {
        browser.signIn("ada");
        TestRequest kept = browser.withCookies(TestRequest.get("/").navigation());
        assertThat(fixture.send(kept).status()).isEqualTo(200);
        String csrf = fixture.auth.csrf().tokenFor(kept);
        Answer.Whole out = browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiProtocol.CSRF_HEADER, csrf)
                .json("{}"));
        assertThat(out.status()).isEqualTo(204);
        assertThat(header(out, "Set-Cookie")).contains("carrel_portal=; Path=/; Max-Age=0");
        assertThat(fixture.send(kept).status()).isEqualTo(302);
        fixture.close();
        fixture = new PortalPagesFixture(directory); // The cookie must also be invalid after a restart.
        assertThat(fixture.send(kept).status()).isEqualTo(302);
    }

    @Test
    void rejects_a_sign_out_that_fails_the_csrf_check() {
        browser.signIn("ada");
        TestRequest out = TestRequest.post("/sign-out").with("Origin", "http://localhost:8080");
        assertThat(browser.send(out).status()).isEqualTo(403);
        assertThat(browser.send(TestRequest.post("/sign-out")
                                .with("Origin", "null")
                                .form("csrf=x"))
                        .status())
                .isEqualTo(403);
        assertThat(browser.visit("/").status()).isEqualTo(200);
    }

    /// An app's own sign-out link redirects to this page.
    @Test
    void the_sign_out_page_signs_out_only_when_its_form_is_submitted() {
        assertThat(header(fixture.send(TestRequest.get("/sign-out").navigation()), "Location"))
                .isEqualTo("/sign-in?out");
        browser.signIn("ada");
        assertThat(browser.visit("/sign-out").status()).isEqualTo(200);
        assertThat(browser.visit("/").status())
                .as("a link alone signs nobody out")
                .isEqualTo(200);
        String csrf = fixture.auth.csrf().tokenFor(browser.withCookies(TestRequest.get("/")));
        Answer.Whole out = browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .form("csrf=" + csrf));
        assertThat(header(out, "Location")).isEqualTo("/sign-in?out");
        assertThat(fixture.send(browser.withCookies(TestRequest.get("/").navigation()))
                        .status())
                .isEqualTo(302);
    }

    @Test
    void a_cookie_is_renewed_after_half_its_lifetime_for_up_to_a_week() {
        browser.signIn("ada");
        assertThat(header(browser.send(TestRequest.get("/").navigation()), "Set-Cookie"))
                .isEmpty();
        for (int half = 1; half <= 27; half++) {
            fixture.clock.advance(Duration.ofHours(6));
            assertThat(header(browser.send(TestRequest.get("/").navigation()), "Set-Cookie"))
                    .as("after %s half days", half)
                    .startsWith("carrel_portal=");
        }
        fixture.clock.advance(Duration.ofHours(6));
        assertThat(browser.send(TestRequest.get("/").navigation()).status()).isEqualTo(302);
    }

    @Test
    void an_expired_cookie_redirects_to_sign_in() {
        browser.signIn("ada");
        fixture.clock.advance(Duration.ofHours(12));
        assertThat(browser.send(TestRequest.get("/").navigation()).status()).isEqualTo(302);
    }

    @Test
    void removing_a_user_or_changing_the_password_invalidates_the_cookie_immediately() {
        browser.signIn("ada");
        fixture.put("ada", Set.of(), "2");
        assertThat(browser.send(TestRequest.get("/").navigation()).status()).isEqualTo(302);
        fixture.put("ada", Set.of(), "1");
        assertThat(browser.send(TestRequest.get("/").navigation()).status()).isEqualTo(200);
        fixture.accounts.clear();
        assertThat(browser.send(TestRequest.get("/").navigation()).status()).isEqualTo(302);
    }

    @Test
    void rejects_duplicate_portal_cookies() {
        browser.signIn("ada");
        String cookie = "carrel_portal=" + browser.cookies("localhost").get("carrel_portal");
        TestRequest request = TestRequest.get("/");
        for (TestRequest two : List.of(
                request.with("Cookie", cookie + "; carrel_portal=x"),
                request.with("Cookie", cookie).with("Cookie", cookie)))
            assertThat(fixture.auth.identities().identify(two, Origin.PORTAL))
                    .isInstanceOfSatisfying(
                            Identity.Refused.class,
                            it -> assertThat(it.status()).isEqualTo(400));
    }

    @Test
    void only_administrators_can_open_the_administration_pages() {
        browser.signIn("ada");
        assertThat(browser.visit("/admin").status()).isEqualTo(403);
        assertThat(browser.visit("/audit").status()).isEqualTo(403);
        assertThat(browser.visit("/pools").status()).isEqualTo(403);
        PortalTestBrowser other = fixture.newBrowser();
        other.signIn("admin");
        assertThat(other.visit("/admin").status()).isEqualTo(200);
        assertThat(other.visit("/audit").status()).isEqualTo(200);
        assertThat(other.visit("/pools").status()).isEqualTo(200);
    }

    @Test
    void rejects_a_unicode_lookalike_of_a_user_name() {
        fixture.put("kim", Set.of(), "1");
        assertThat(browser.signIn(PortalLinks.encoded(" KIM "), "kim-pw", "/").status())
                .as("case and blanks don't matter")
                .isEqualTo(303);
        assertThat(browser.signIn(PortalLinks.encoded("\u212Aim"), "kim-pw", "/")
                        .status())
                .as("the Kelvin sign")
                .isEqualTo(401);
    }

    @Test
    void a_successful_sign_in_resets_the_throttle() {
        for (int i = 0; i < 4; i++) browser.signIn("ada", "nope", "/");
        assertThat(browser.signIn("ada").status()).isEqualTo(303);
        assertThat(browser.signIn("ada").status()).isEqualTo(303);
    }

    @Test
    void signing_in_invalidates_the_previous_sign_in() {
        browser.signIn("ada");
        TestRequest kept = browser.withCookies(TestRequest.get("/").navigation());
        browser.signIn("ben");
        assertThat(fixture.send(kept).status()).isEqualTo(302);
        assertThat(text(browser.visit("/"))).contains("\"user\":\"ben\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user=ben&user=ada&password=ada-pw&next=/",
                "user=ada&password=ada-pw&next=%zz",
                "user=ada&password=ada-pw&next",
                "{\"user\":\"ada\",\"password\":\"ada-pw\"}"
            })
    void rejects_a_malformed_form(String form) {
        Answer.Whole answer = browser.send(TestRequest.post("/sign-in")
                .with("Origin", "http://localhost:8080")
                .form(form));
        assertThat(answer.status()).isEqualTo(400);
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void rejects_an_oversized_form_and_a_wrong_content_type() {
        String form = "user=ada&password=ada-pw&next=/";
        TestRequest post = TestRequest.post("/sign-in").with("Origin", "http://localhost:8080");
        assertThat(browser.send(post.form(form + "&x=" + "y".repeat(20_000))).status())
                .isEqualTo(400);
        assertThat(browser.send(post.body("text/plain", form)).status()).isEqualTo(400);
    }
}
