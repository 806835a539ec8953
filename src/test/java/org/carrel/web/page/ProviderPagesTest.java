package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderPagesTest {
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

    /// Starts a sign-in at the provider and returns the attempt's `state` parameter.
    private String startSignIn(String next) {
        Answer.Whole answer = browser.send(TestRequest.get("/sign-in/uni?next=" + PortalLinks.encoded(next))
                .navigation("same-origin"));
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).startsWith(FakeRedirectProvider.PAGE);
        return header(answer, "Location").replaceFirst(".*state=([^&]+).*", "$1");
    }

    private Answer.Whole callback(String state) {
        return browser.send(
                TestRequest.get("/sign-in/uni/callback?code=c&state=" + state).navigation("cross-site"));
    }

    private boolean isSignedIn() {
        return text(browser.visit("/")).contains("\"user\":\"ada\"");
    }

    @Test
    void the_provider_button_uses_the_portal_url_that_is_registered_at_the_provider() {
        assertThat(text(browser.visit("/")))
                .contains("{\"title\":\"University account\",\"url\":\"http://localhost:8080/sign-in/uni?next=%2F\"}");
    }

    @Test
    void the_provider_link_and_error_messages_work_without_javascript() {
        assertThat(text(browser.visit("/usage")))
                .contains("href=\"http://localhost:8080/sign-in/uni?next=%2Fusage\">University account</a>")
                .contains("name=\"next\" value=\"/usage\"");
        assertThat(text(browser.signIn("ada", "wrong", "/")))
                .contains("<p class=\"alert\">Incorrect user name or password</p>");
    }

    @Test
    void the_callback_page_forwards_the_user_to_the_requested_url() {
        Answer.Whole answer = callback(startSignIn("/app/faithful?a=1&b=2"));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer)).contains("content=\"0;url=/app/faithful?a=1&amp;b=2\"");
        assertThat(isSignedIn()).isTrue();
    }

    @Test
    void a_cross_site_link_cannot_start_a_session_through_a_provider_sign_in() {
        Answer.Whole led =
                browser.send(TestRequest.get("/sign-in/uni?next=/app/faithful").navigation("cross-site"));
        String state = header(led, "Location").replaceFirst(".*state=([^&]+).*", "$1");
        assertThat(text(callback(state))).contains("/app/faithful?carrel-ask=1");
    }

    /// Other pages must not receive the confirmation, because in path mode they may belong to a session.
    @Test
    void reauthentication_passes_the_confirmation_only_to_pages_that_need_it() {
        callback(startSignIn("/"));
        String led = text(callback(startReauthentication("/account")));
        String given = led.replaceFirst("(?s).*url=/account#confirmed=([^\"]+)\".*", "$1");
        assertThat(fixture.auth.confirmations().isValid(browser.withCookies(TestRequest.get("/")), given))
                .isTrue();
        assertThat(text(callback(startReauthentication("/app/faithful")))).contains("url=/app/faithful\"");
    }

    private String startReauthentication(String next) {
        Answer.Whole leading =
                browser.send(TestRequest.get("/sign-in/uni?anew&next=" + next).navigation("same-origin"));
        return header(leading, "Location").replaceFirst(".*state=([^&]+).*", "$1");
    }

    @Test
    void a_concurrent_sign_in_in_a_second_tab_keeps_the_first_tabs_cookie() {
        String one = startSignIn("/app/one");
        String two = startSignIn("/app/two");
        assertThat(text(callback(one))).contains("url=/app/one");
        String cookie = browser.cookies("localhost").get("carrel_portal");
        assertThat(text(callback(two))).contains("url=/app/two");
        assertThat(browser.cookies("localhost")).containsEntry("carrel_portal", cookie);
        assertThat(isSignedIn()).isTrue();
    }

    @Test
    void a_sign_in_after_the_cookie_has_expired_stores_no_sign_out() {
        callback(startSignIn("/"));
        fixture.clock.advance(Duration.ofHours(13));
        callback(startSignIn("/"));
        assertThat(isSignedIn()).isTrue();
        assertThat(fixture.auth.revocations().records().signOuts().all()).isEmpty();
    }

    @Test
    void a_callback_is_valid_once_and_only_in_the_browser_that_started_the_sign_in() {
        String state = startSignIn("/");
        assertThat(fixture.newBrowser()
                        .send(TestRequest.get("/sign-in/uni/callback?code=c&state=" + state)
                                .navigation("cross-site"))
                        .status())
                .isEqualTo(400);
        callback(state);
        browser.cookies("localhost").remove("carrel_portal");
        Answer.Whole again = callback(state);
        assertThat(again.status()).isEqualTo(400);
        assertThat(text(again)).contains("\"problem\":\"stale\"");
        assertThat(isSignedIn()).isFalse();
    }

    /// The provider returns the user with a GET navigation. Browsers send SameSite=Lax cookies with such a request,
    /// but not with a cross-site form post.
    @Test
    void the_attempt_cookie_is_sent_on_a_cross_site_navigation() {
        Answer.Whole answer = browser.send(TestRequest.get("/sign-in/uni").navigation("same-origin"));
        assertThat(header(answer, "Set-Cookie")).startsWith("carrel_attempt_").contains("; SameSite=Lax");
    }

    @Test
    void a_sign_in_attempt_expires() {
        String state = startSignIn("/");
        fixture.clock.advance(Duration.ofMinutes(11));
        assertThat(callback(state).status()).isEqualTo(400);
        assertThat(isSignedIn()).isFalse();
    }

    @Test
    void limits_the_number_of_attempt_cookies() {
        for (int n = 0; n < 20; n++) startSignIn("/app/" + "a".repeat(1400));
        assertThat(browser.cookies("localhost")).hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void the_error_page_names_an_unreachable_provider() {
        fixture.provider.down = true;
        Answer.Whole answer = browser.send(TestRequest.get("/sign-in/uni").navigation("same-origin"));
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer))
                .contains("\"problem\":\"provider-silent\"")
                .contains("\"provider\":\"University account\"");
    }

    @Test
    void a_clock_skew_error_shows_both_times() {
        String state = startSignIn("/");
        fixture.provider.verdict =
                new Verdict.ClocksDiffer(Instant.parse("2026-03-01T10:00:00Z"), Instant.parse("2026-03-01T10:05:00Z"));
        assertThat(text(callback(state))).contains("2026-03-01T10:00:00Z").contains("2026-03-01T10:05:00Z");
        assertThat(isSignedIn()).isFalse();
    }

    @Test
    void a_rejected_user_sees_the_reason() {
        String state = startSignIn("/");
        fixture.provider.verdict = FakeRedirectProvider.authenticatedAs("stranger");
        assertThat(text(callback(state))).contains("Ask for an account.");
    }

    @Test
    void signing_out_redirects_to_the_provider_and_does_not_sign_in_again_automatically() {
        callback(startSignIn("/"));
        String csrf = text(browser.visit("/")).replaceFirst("(?s).*\"csrf\":\"([^\"]+)\".*", "$1");
        Answer.Whole answer = browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiProtocol.CSRF_HEADER, csrf)
                .json("{}"));
        assertThat(text(answer))
                .contains("https://login.lab.example/out?hint=hint&back=http://localhost:8080/sign-out");
        assertThat(text(browser.visit("/sign-out"))).contains("\"problem\":\"signed-out\"");
        assertThat(isSignedIn()).isFalse();
    }

    @Test
    void a_back_channel_logout_ends_only_the_matching_sign_in() {
        callback(startSignIn("/"));
        assertThat(backChannelLogout("of another").status()).isEqualTo(200);
        assertThat(isSignedIn()).isTrue();
        assertThat(backChannelLogout("forged").status()).isEqualTo(400);
        assertThat(isSignedIn()).isTrue();
        assertThat(backChannelLogout("of there-1").status()).isEqualTo(200);
        assertThat(isSignedIn()).isFalse();
    }

    private Answer.Whole backChannelLogout(String token) {
        return fixture.send(TestRequest.post("/sign-out/uni").form("logout_token=" + PortalLinks.encoded(token)));
    }

    @Test
    void an_unknown_provider_returns_404() {
        assertThat(browser.send(TestRequest.get("/sign-in/other").navigation()).status())
                .isEqualTo(404);
    }

    @Test
    void the_pages_of_published_apps_get_a_confirmation() {
        assertThat(text(callback(startReauthentication("/published/1f-2e"))))
                .contains("url=/published/1f-2e#confirmed=");
        assertThat(text(callback(startReauthentication("/published_ada/")))).doesNotContain("#confirmed=");
    }

    @Test
    void a_sign_in_without_auth_time_confirms_only_with_the_setting_and_never_in_path_mode() throws IOException {
        Verdict accepted = new Verdict.Unconfirmed(Optional.of((Verdict.Authenticated) fixture.provider.verdict));
        fixture.provider.verdict = new Verdict.Unconfirmed(Optional.empty());
        assertThat(text(callback(startReauthentication("/account")))).contains("set a confirmation password");
        fixture.provider.verdict = accepted;
        assertThat(text(callback(startReauthentication("/account")))).contains("#confirmed=");
        assertThat(text(browser.visit("/account"))).contains("\"isolated\":true");

        fixture.close();
        fixture = new PortalPagesFixture(directory.resolve("path-mode"), Optional.empty());
        browser = fixture.newBrowser();
        callback(startSignIn("/"));
        fixture.provider.verdict = accepted;
        assertThat(callback(startReauthentication("/account")).status()).isEqualTo(403);
        assertThat(text(browser.visit("/account"))).contains("\"isolated\":false");
    }
}
