package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.web.api.ApiWords;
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

    private PageHouse house;
    private Visitor visitor;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        visitor = house.visitor();
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    /// @return the state of the attempt
    private String begin(String next) {
        Answer.Whole answer = visitor.send(TestRequest.get("/sign-in/uni?next=" + PageContext.encoded(next))
                .navigation("same-origin"));
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).startsWith(ProviderStandIn.PAGE);
        return header(answer, "Location").replaceFirst(".*state=([^&]+).*", "$1");
    }

    private Answer.Whole comeBack(String state) {
        return visitor.send(
                TestRequest.get("/sign-in/uni/callback?code=c&state=" + state).navigation("cross-site"));
    }

    private boolean isIn() {
        return text(visitor.visit("/")).contains("\"user\":\"ada\"");
    }

    @Test
    void the_page_has_a_button_that_leads_by_the_address_the_provider_knows() {
        assertThat(text(visitor.visit("/")))
                .contains("{\"title\":\"University account\",\"url\":\"http://localhost:8080/sign-in/uni?next=%2F\"}");
    }

    @Test
    void without_a_script_the_page_has_a_link_there_and_says_what_went_wrong() {
        assertThat(text(visitor.visit("/usage")))
                .contains("href=\"http://localhost:8080/sign-in/uni?next=%2Fusage\">University account</a>")
                .contains("name=\"next\" value=\"/usage\"");
        assertThat(text(visitor.signIn("ada", "wrong", "/")))
                .contains("<p class=\"alert\">Incorrect user name or password</p>");
    }

    @Test
    void who_comes_back_is_led_on_by_a_page_of_ours_to_where_they_wanted() {
        Answer.Whole answer = comeBack(begin("/app/faithful?a=1&b=2"));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer)).contains("content=\"0;url=/app/faithful?a=1&amp;b=2\"");
        assertThat(isIn()).isTrue();
    }

    @Test
    void a_link_from_elsewhere_starts_nothing_by_way_of_the_provider() {
        Answer.Whole led =
                visitor.send(TestRequest.get("/sign-in/uni?next=/app/faithful").navigation("cross-site"));
        String state = header(led, "Location").replaceFirst(".*state=([^&]+).*", "$1");
        assertThat(text(comeBack(state))).contains("/app/faithful?carrel-ask=1");
    }

    /// In path mode another page may be a session's.
    @Test
    void who_proves_again_who_they_are_is_confirmed_on_the_page_that_asked_and_no_other_is_told() {
        comeBack(begin("/"));
        String led = text(comeBack(again("/account")));
        String given = led.replaceFirst("(?s).*url=/account#confirmed=([^\"]+)\".*", "$1");
        assertThat(house.auth.confirmations().holds(visitor.withCookies(TestRequest.get("/")), given))
                .isTrue();
        assertThat(text(comeBack(again("/app/faithful")))).contains("url=/app/faithful\"");
    }

    private String again(String next) {
        Answer.Whole leading =
                visitor.send(TestRequest.get("/sign-in/uni?anew&next=" + next).navigation("same-origin"));
        return header(leading, "Location").replaceFirst(".*state=([^&]+).*", "$1");
    }

    @Test
    void two_tabs_sign_in_at_once_and_what_the_first_opened_stays_open() {
        String one = begin("/app/one");
        String two = begin("/app/two");
        assertThat(text(comeBack(one))).contains("url=/app/one");
        String cookie = visitor.jar("localhost").get("carrel_portal");
        assertThat(text(comeBack(two))).contains("url=/app/two");
        assertThat(visitor.jar("localhost")).containsEntry("carrel_portal", cookie);
        assertThat(isIn()).isTrue();
    }

    @Test
    void an_answer_counts_once_and_only_in_the_browser_that_asked() {
        String state = begin("/");
        assertThat(house.visitor()
                        .send(TestRequest.get("/sign-in/uni/callback?code=c&state=" + state)
                                .navigation("cross-site"))
                        .status())
                .isEqualTo(400);
        comeBack(state);
        visitor.jar("localhost").remove("carrel_portal");
        Answer.Whole again = comeBack(state);
        assertThat(again.status()).isEqualTo(400);
        assertThat(text(again)).contains("\"problem\":\"stale\"");
        assertThat(isIn()).isFalse();
    }

    /// A provider answers by a link, with which browsers send such cookies; with a form of another site they don't.
    @Test
    void the_browser_brings_the_attempt_along_from_another_site() {
        Answer.Whole answer = visitor.send(TestRequest.get("/sign-in/uni").navigation("same-origin"));
        assertThat(header(answer, "Set-Cookie")).startsWith("carrel_attempt_").contains("; SameSite=Lax");
    }

    @Test
    void an_attempt_of_long_ago_is_over() {
        String state = begin("/");
        house.clock.advance(Duration.ofMinutes(11));
        assertThat(comeBack(state).status()).isEqualTo(400);
        assertThat(isIn()).isFalse();
    }

    @Test
    void many_attempts_never_fill_the_head_of_a_request() {
        for (int n = 0; n < 20; n++) begin("/app/" + "a".repeat(1400));
        assertThat(visitor.jar("localhost")).hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void a_provider_that_is_down_is_named() {
        house.provider.down = true;
        Answer.Whole answer = visitor.send(TestRequest.get("/sign-in/uni").navigation("same-origin"));
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer))
                .contains("\"problem\":\"provider-silent\"")
                .contains("\"provider\":\"University account\"");
    }

    @Test
    void both_clocks_are_named_where_they_differ() {
        String state = begin("/");
        house.provider.verdict =
                new Verdict.ClocksDiffer(Instant.parse("2026-03-01T10:00:00Z"), Instant.parse("2026-03-01T10:05:00Z"));
        assertThat(text(comeBack(state))).contains("2026-03-01T10:00:00Z").contains("2026-03-01T10:05:00Z");
        assertThat(isIn()).isFalse();
    }

    @Test
    void who_may_not_come_in_here_is_told_why() {
        String state = begin("/");
        house.provider.verdict = ProviderStandIn.vouched("stranger");
        assertThat(text(comeBack(state))).contains("Ask for an account.");
    }

    @Test
    void signing_out_leads_on_to_the_provider_and_nobody_is_signed_in_again_without_a_click() {
        comeBack(begin("/"));
        String csrf = text(visitor.visit("/")).replaceFirst("(?s).*\"csrf\":\"([^\"]+)\".*", "$1");
        Answer.Whole answer = visitor.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiWords.CSRF_HEADER, csrf)
                .json("{}"));
        assertThat(text(answer))
                .contains("https://login.lab.example/out?hint=hint&back=http://localhost:8080/sign-out");
        assertThat(text(visitor.visit("/sign-out"))).contains("\"problem\":\"signed-out\"");
        assertThat(isIn()).isFalse();
    }

    @Test
    void a_sign_out_at_the_provider_ends_what_came_from_there() {
        comeBack(begin("/"));
        assertThat(signedOutThere("of another").status()).isEqualTo(200);
        assertThat(isIn()).isTrue();
        assertThat(signedOutThere("forged").status()).isEqualTo(400);
        assertThat(isIn()).isTrue();
        assertThat(signedOutThere("of there-1").status()).isEqualTo(200);
        assertThat(isIn()).isFalse();
    }

    private Answer.Whole signedOutThere(String token) {
        return house.whole(TestRequest.post("/sign-out/uni").form("logout_token=" + PageContext.encoded(token)));
    }

    @Test
    void a_provider_that_nobody_named_is_no_page() {
        assertThat(visitor.send(TestRequest.get("/sign-in/other").navigation()).status())
                .isEqualTo(404);
    }

    @Test
    void the_pages_of_published_apps_get_a_confirmation() {
        assertThat(text(comeBack(again("/published/1f-2e")))).contains("url=/published/1f-2e#confirmed=");
        assertThat(text(comeBack(again("/published_ada/")))).doesNotContain("#confirmed=");
    }

    @Test
    void a_sign_in_without_auth_time_confirms_only_with_the_setting_and_never_in_path_mode() throws IOException {
        Verdict accepted = new Verdict.Unconfirmed(Optional.of((Verdict.Vouched) house.provider.verdict));
        house.provider.verdict = new Verdict.Unconfirmed(Optional.empty());
        assertThat(text(comeBack(again("/account")))).contains("set a confirmation password");
        house.provider.verdict = accepted;
        assertThat(text(comeBack(again("/account")))).contains("#confirmed=");
        assertThat(text(visitor.visit("/account"))).contains("\"isolated\":true");

        house.close();
        house = new PageHouse(directory.resolve("path-mode"), Optional.empty());
        visitor = house.visitor();
        comeBack(begin("/"));
        house.provider.verdict = accepted;
        assertThat(comeBack(again("/account")).status()).isEqualTo(403);
        assertThat(text(visitor.visit("/account"))).contains("\"isolated\":false");
    }
}
