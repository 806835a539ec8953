package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.FORWARDED;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.Audience;
import org.carrel.domain.route.ContentHost;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handover to the content host, with two users in turn in one browser.
class ContentHostHandoverTest {
    private static final String HOST = "editors.localhost";
    private static final String AUTHORITY = HOST + ":8080";
    private static final Pattern TICKET = Pattern.compile("\"ticket\":\"([^\"]+)\"");

    private PortalPagesFixture fixture;
    private PortalTestBrowser browser;
    private Session adas;
    private Session bens;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new PortalPagesFixture(directory, Optional.empty());
        adas = fixture.readySession("ada");
        bens = fixture.readySession("ben");
        fixture.addresses = fixture.addresses.with(new ContentHost(HOST, "localhost", Set.of(adas.kind())));
        browser = fixture.newBrowser();
        browser.signIn("ada");
        clear(visit(adas), "http://" + AUTHORITY);
        assertThat(text(visit(adas))).isEqualTo(FORWARDED);
    }

    @Test
    void the_next_user_gets_no_cookie_before_the_browser_is_cleared() {
        browser.signIn("ben");
        Answer.Whole page = visit(bens);
        assertThat(browser.cookies(HOST)).doesNotContainKey("carrel_session");

        assertThat(header(clear(page, "http://" + AUTHORITY), "Clear-Site-Data"))
                .isEqualTo("\"cache\", \"storage\"");
        assertThat(text(visit(bens))).isEqualTo(FORWARDED);
        assertThat(fetch(adas, "").status()).isEqualTo(404);
    }

    @Test
    void a_user_who_returned_before_the_clearing_loses_the_cookie() {
        browser.signIn("ben");
        Answer.Whole waiting = visit(bens);
        browser.signIn("ada");
        assertThat(text(visit(adas))).isEqualTo(FORWARDED);

        clear(waiting, "http://" + AUTHORITY);
        assertThat(fetch(adas, "").status()).isEqualTo(401);
    }

    @Test
    void a_frame_opens_a_window_instead_of_signing_the_next_user_in() {
        Audience embedded = Audience.EVERYBODY.embeddedIn(List.of("https://courses.example.org"));
        fixture.agent.redefine(FakeAgent.app(bens.app().value(), "Editor", embedded));
        browser.cookies(HOST).remove("carrel_session");
        browser.signIn("ben");
        assertThat(text(frame(bens))).contains("<main class=\"window\">");

        clear(visit(bens), "http://" + AUTHORITY);
        visit(bens);
        assertThat(text(frame(bens))).isEqualTo(FORWARDED);
    }

    @Test
    void a_frame_cookie_signs_nobody_in() {
        browser.cookies(HOST).put("carrel_frame", browser.cookies(HOST).remove("carrel_session"));
        assertThat(fetch(adas, "").status()).isEqualTo(401);
    }

    @Test
    void the_same_user_keeps_the_browsers_storage() {
        browser.cookies(HOST).remove("carrel_session");
        assertThat(text(visit(adas))).isEqualTo(FORWARDED);
    }

    @Test
    void a_sibling_name_cannot_clear_the_browser() {
        browser.signIn("ben");
        assertThat(clear(visit(bens), "http://localhost:8080").status()).isEqualTo(403);
    }

    @Test
    void another_users_editor_is_not_found() {
        assertThat(visit(bens).status()).isEqualTo(404);
        assertThat(fetch(bens, ".carrel/state").status()).isEqualTo(404);
    }

    @Test
    void a_program_with_a_token_is_not_sent_to_sign_in_for_a_missing_editor() throws IOException {
        String token = fixture.auth
                .tokens()
                .create(new UserId("ada"), Set.of(Scope.USE), Duration.ofDays(1))
                .token();
        TestRequest request = TestRequest.get("/s/" + bens.id() + "/api/status")
                .at("http", AUTHORITY)
                .with("Authorization", "Bearer " + token);
        assertThat(fixture.send(request).status()).isEqualTo(404);
    }

    @Test
    void the_toolbar_of_another_kind_of_app_is_not_found() {
        assertThat(fetch(adas, ".carrel/state").status()).isEqualTo(200);
        fixture.addresses = fixture.addresses.with(new ContentHost(HOST, "localhost", Set.of()));
        assertThat(fetch(adas, ".carrel/state").status()).isEqualTo(404);
    }

    @Test
    void signing_out_of_the_portal_ends_the_content_hosts_cookie() throws IOException {
        fixture.auth.signOut(browser.withCookies(TestRequest.get("/")).head());
        assertThat(fetch(adas, "").status()).isEqualTo(401);
    }

    private Answer.Whole visit(Session session) {
        return browser.visit("http://" + AUTHORITY + "/s/" + session.id() + "/");
    }

    private Answer.Whole frame(Session session) {
        return browser.send(TestRequest.get("/s/" + session.id() + "/")
                .at("http", AUTHORITY)
                .with("Sec-Fetch-Site", "same-site")
                .with("Sec-Fetch-Mode", "navigate")
                .with("Sec-Fetch-Dest", "iframe")
                .with("Accept", "text/html"));
    }

    private Answer.Whole fetch(Session session, String path) {
        return browser.send(TestRequest.get("/s/" + session.id() + "/" + path)
                .at("http", AUTHORITY)
                .fetch());
    }

    /// Sends the request that the script of `userchange.html` sends.
    private Answer.Whole clear(Answer.Whole page, String origin) {
        Matcher ticket = TICKET.matcher(text(page));
        assertThat(ticket.find()).as("the page has a ticket").isTrue();
        return browser.send(TestRequest.post("/s/" + adas.id() + "/.carrel/clear?ticket=" + ticket.group(1))
                .at("http", AUTHORITY)
                .with("Origin", origin));
    }
}
