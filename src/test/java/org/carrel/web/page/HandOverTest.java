package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handover from the portal to a session origin by following redirects as a browser does.
class HandOverTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;
    private Session session;
    private String origin;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        ada = fixture.newBrowser();
        ada.signIn("ada");
        session = fixture.readySession("ada");
        origin = session.id() + ".localhost:8080";
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void the_owner_is_redirected_through_the_portal_and_back_to_the_session() {
        Answer.Whole answer = ada.visit("http://" + origin + "/plots?a=1&b=%20");
        assertThat(text(answer)).isEqualTo(PortalPagesFixture.FORWARDED);
        assertThat(ada.requestedUrls)
                .endsWith(
                        "http://" + origin + "/plots",
                        "http://localhost:8080/handover",
                        "http://" + origin + "/.carrel/enter",
                        "http://" + origin + "/plots");
        assertThat(ada.cookies(session.id() + ".localhost")).containsOnlyKeys("carrel_session");
    }

    @Test
    void the_next_request_needs_no_handover() {
        ada.visit("http://" + origin + "/");
        assertThat(text(ada.send(at("/").navigation()))).isEqualTo(PortalPagesFixture.FORWARDED);
    }

    @Test
    void a_signed_out_user_is_asked_to_sign_in_during_the_handover() {
        PortalTestBrowser stranger = fixture.newBrowser();
        Answer.Whole answer = stranger.visit("http://" + origin + "/");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(stranger.requestedUrls).endsWith("http://localhost:8080/sign-in");
        assertThat(text(answer)).contains("\"next\":\"/handover?session=" + session.id());
    }

    @Test
    void another_user_gets_404() {
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        assertThat(ben.visit("http://" + origin + "/").status()).isEqualTo(404);
        assertThat(ben.cookies(session.id() + ".localhost")).containsOnlyKeys("carrel_verifier");
    }

    @Test
    void the_not_found_page_shows_the_menu_of_a_signed_in_user() {
        assertThat(text(ada.visit("/nothing"))).contains("\"me\":{\"user\":\"ada\"");
        assertThat(text(fixture.newBrowser().visit("/nothing"))).doesNotContain("\"me\":");
    }

    @Test
    void only_the_assigned_user_can_open_the_origin_of_a_cloud_instance() {
        SessionId machine = new MachinePath("i-0abc", "ada").session();
        fixture.machines = (id, user) -> id.equals(machine) && user.value().equals("ada");
        assertThat(text(ada.visit("http://" + machine + ".localhost:8080/"))).isEqualTo(PortalPagesFixture.FORWARDED);
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        assertThat(ben.visit("http://" + machine + ".localhost:8080/").status()).isEqualTo(404);
        assertThat(ben.cookies(machine + ".localhost")).containsOnlyKeys("carrel_verifier");
    }

    @Test
    void fetch_and_websocket_requests_get_401_instead_of_a_redirect() {
        Answer.Whole answer = ada.send(at("/data").fetch());
        assertThat(answer.status()).isEqualTo(401);
        assertThat(header(answer, "Content-Type")).isEqualTo("application/problem+json");
        Answer.Whole socket = ada.send(at("/ws").with("Upgrade", "websocket").with("Connection", "Upgrade"));
        assertThat(socket.status()).isEqualTo(401);
    }

    @Test
    void a_code_can_be_used_only_once() {
        URI enter = obtainEnterUrl(ada);
        assertThat(ada.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .isEqualTo(302);
        assertThat(ada.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .isEqualTo(400);
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word() + " " + entry.outcome())
                .contains("hand-over ok", "hand-over refused");
        String code = enter.getQuery().replaceAll(".*code=([^&]+).*", "$1");
        assertThat(fixture.audited.toString()).doesNotContain(code);
    }

    @Test
    void a_code_is_not_valid_in_another_browser() {
        URI enter = obtainEnterUrl(ada);
        PortalTestBrowser thief = fixture.newBrowser();
        thief.send(at("/").navigation()); // This request gives the second browser its own verifier cookie.
        Answer.Whole answer = thief.send(PortalTestBrowser.requestFor(enter).navigation());
        assertThat(answer.status()).isEqualTo(400);
        assertThat(header(answer, "Set-Cookie")).isEmpty();
        assertThat(ada.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .as("it is used up now")
                .isEqualTo(400);
    }

    @Test
    void a_code_is_not_valid_for_another_session() {
        Session bens = fixture.readySession("ben");
        URI enter = obtainEnterUrl(ada);
        String other = bens.id() + ".localhost";
        ada.cookies(other).putAll(ada.cookies(session.id() + ".localhost"));
        TestRequest there =
                PortalTestBrowser.requestFor(enter).at("http", other + ":8080").navigation();
        assertThat(ada.send(there).status()).isEqualTo(400);
    }

    @Test
    void a_code_expires_after_one_minute() {
        URI enter = obtainEnterUrl(ada);
        fixture.clock.advance(Duration.ofSeconds(60));
        assertThat(ada.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .isEqualTo(400);
    }

    @Test
    void a_session_cookie_is_not_valid_for_other_sessions_or_the_portal() {
        ada.visit("http://" + origin + "/");
        String cookie = ada.cookies(session.id() + ".localhost").get("carrel_session");
        ada.send(TestRequest.get("/app/faithful/second").navigation());
        Session second = fixture.agent.current().sessions().values().stream()
                .filter(it -> it.key().name().equals("second"))
                .findFirst()
                .orElseThrow();
        fixture.agent.ready(second.id());
        TestRequest elsewhere = TestRequest.get("/")
                .at("http", second.id() + ".localhost:8080")
                .with("Cookie", "carrel_session=" + cookie)
                .fetch();
        assertThat(fixture.send(elsewhere).status()).isEqualTo(401);
        TestRequest otherPort = TestRequest.get("/")
                .at("http", session.id() + ".localhost:8081")
                .with("Cookie", "carrel_session=" + cookie)
                .fetch();
        assertThat(fixture.send(otherPort).status()).isEqualTo(401);
        TestRequest portal =
                TestRequest.get("/").with("Cookie", "carrel_portal=" + cookie).navigation();
        assertThat(fixture.send(portal).status()).isEqualTo(302);
    }

    @Test
    void the_portal_cookie_is_not_valid_as_a_session_cookie() {
        String cookie = ada.cookies("localhost").get("carrel_portal");
        TestRequest request = at("/").with("Cookie", "carrel_session=" + cookie).fetch();
        assertThat(fixture.send(request).status()).isEqualTo(401);
    }

    @Test
    void signing_out_of_the_portal_invalidates_the_session_cookie() throws IOException {
        ada.visit("http://" + origin + "/");
        fixture.auth.signOut(ada.withCookies(TestRequest.get("/")));
        assertThat(ada.send(at("/").fetch()).status()).isEqualTo(401);
    }

    @Test
    void a_session_cookie_expires_after_12_hours_and_a_new_handover_replaces_it() {
        ada.visit("http://" + origin + "/");
        fixture.clock.advance(Duration.ofHours(7));
        ada.visit("/"); // This request renews the portal cookie.
        fixture.clock.advance(Duration.ofHours(5));
        assertThat(ada.send(at("/").fetch()).status()).isEqualTo(401);
        assertThat(text(ada.visit("http://" + origin + "/"))).isEqualTo(PortalPagesFixture.FORWARDED);
    }

    @Test
    void path_mode_uses_the_portal_cookie_and_redirects_signed_out_users_to_sign_in() throws IOException {
        fixture.close();
        fixture = new PortalPagesFixture(directory, Optional.empty());
        session = fixture.readySession("ada");
        ada = fixture.newBrowser();
        ada.signIn("ada");
        assertThat(text(ada.send(TestRequest.get("/s/" + session.id() + "/").navigation())))
                .isEqualTo(PortalPagesFixture.FORWARDED);
        Answer.Whole stranger = fixture.newBrowser()
                .send(TestRequest.get("/s/" + session.id() + "/x?y=1").navigation());
        assertThat(stranger.status()).isEqualTo(302);
        assertThat(header(stranger, "Location"))
                .isEqualTo("/sign-in?next=" + PortalLinks.encoded("/s/" + session.id() + "/x?y=1"));
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        for (String method : new String[] {"GET", "HEAD", "OPTIONS", "POST", "PUT"})
            assertThat(ben.send(TestRequest.of(method, "/s/" + session.id() + "/"))
                            .status())
                    .isEqualTo(404);
    }

    @Test
    void the_url_of_a_session_in_the_history_offers_to_restart_its_app() {
        SessionId old = new SessionId("o".repeat(16));
        End idle = End.Idle.because(Message.plain("nobody has used it for 2 h"));
        fixture.pastSessions.add(new Session(
                old,
                session.key(),
                session.kind(),
                session.demand(),
                session.node(),
                session.since(),
                new SessionState.Ended(idle, session.since())));
        Answer.Whole page = ada.visit("http://" + old + ".localhost:8080/");
        assertThat(page.status()).isEqualTo(200);
        assertThat(text(page)).contains("nobody has used it for 2 h", "\"startUrl\":\"/app/faithful\"");
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        assertThat(ben.visit("http://" + old + ".localhost:8080/").status()).isEqualTo(404);
    }

    @Test
    void an_ended_session_is_restarted_with_its_selected_options() {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        fixture.agent.offer(
                FakeAgent.app("desk", "Desk", Audience.EVERYBODY)
                        .withChoices(new Choices(List.of(size), Selection.NONE)),
                Optional.empty());
        SessionId old = new SessionId("o".repeat(16));
        fixture.pastSessions.add(new Session(
                old,
                new SessionKey(session.owner(), new AppId("desk"), "second"),
                new SessionSpec(
                        Purpose.of(new SessionKey(session.owner(), new AppId("desk"), "second")),
                        session.kind(),
                        session.demand(),
                        Selection.parse("colour=red,size=large"),
                        List.of(),
                        Optional.empty(),
                        Optional.empty()),
                session.node(),
                session.since(),
                new SessionState.Ended(End.Idle.because(Message.plain("nobody has used it for 2 h")), session.since()),
                Sharing.NONE,
                Optional.empty()));
        assertThat(text(ada.visit("http://" + old + ".localhost:8080/")))
                .contains("\"startUrl\":\"/app/desk/second?size=large\"");
    }

    @Test
    void an_ended_session_shows_the_reason_the_last_log_lines_and_a_restart_link() {
        ada.visit("http://" + origin + "/");
        fixture.agent.end(session.id(), new End.Exited(137, List.of("Killed")));
        Answer.Whole answer = ada.send(at("/").navigation());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer))
                .contains("the process was killed (exit status 137)")
                .contains("Killed")
                .contains("\"startUrl\":\"http://localhost:8080/app/faithful?carrel-restart=");
        Answer.Whole script = ada.send(at("/data").fetch());
        assertThat(script.status()).isEqualTo(410);
        assertThat(header(script, "Content-Type")).isEqualTo("application/problem+json");
    }

    @Test
    void a_click_signs_in_to_the_host_of_an_editor_while_the_editor_starts() {
        fixture.agent.offer(FakeAgent.app("editor", "Editor", Audience.EVERYBODY), Optional.empty());
        String address = click("/app/editor");
        ada.visit(address);
        assertThat(ada.requestedUrls.getLast()).contains("/wait/");
        fixture.agent.ready(new SessionId(ada.requestedUrls.getLast().replaceFirst(".*/", "")));
        ada.requestedUrls.clear();
        assertThat(text(ada.visit(address))).isEqualTo(PortalPagesFixture.FORWARDED);
        assertThat(ada.requestedUrls).containsExactly(address);
        assertThat(click("/app/editor/second?to=notes")).matches("/wait/.*to=notes");
    }

    private String click(String link) {
        return header(ada.send(TestRequest.get(link).navigation().with("Sec-Fetch-User", "?1")), "Location");
    }

    @Test
    void a_starting_session_redirects_to_the_wait_page() {
        ada.send(TestRequest.get("/app/faithful/second").navigation());
        Session second = fixture.agent.current().sessions().values().stream()
                .filter(it -> it.key().name().equals("second"))
                .findFirst()
                .orElseThrow();
        Answer.Whole answer = ada.visit("http://" + second.id() + ".localhost:8080/");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(ada.requestedUrls).endsWith("http://localhost:8080/wait/" + second.id());
    }

    @Test
    void scripts_get_no_code_from_the_portal() {
        URI portal = URI.create(header(ada.send(at("/").navigation()), "Location"));
        Answer.Whole answer = ada.send(PortalTestBrowser.requestFor(portal).fetch());
        assertThat(answer.status()).isEqualTo(403);
        assertThat(header(answer, "Location")).isEmpty();
    }

    @Test
    void only_the_owner_sees_the_last_log_lines() throws InterruptedException {
        Destination.InSession place = new Destination.InSession(session.id(), "", true);
        ProxyFailure gone = new Verdict.Gone(new End.Exited(1, List.of("a line of the log")));
        Answer.Whole others =
                (Answer.Whole) fixture.pages.proxyError(at("/").as("ben").navigation(), place, gone);
        assertThat(others.status()).isEqualTo(200);
        assertThat(text(others)).doesNotContain("a line of the log").doesNotContain("Old Faithful");
        Answer.Whole owners =
                (Answer.Whole) fixture.pages.proxyError(at("/").as("ada").navigation(), place, gone);
        assertThat(text(owners)).contains("a line of the log").contains("/.carrel/web/");
    }

    @Test
    void a_second_tab_sends_the_user_back_to_the_first_tab() throws InterruptedException {
        Destination.InSession place = new Destination.InSession(session.id(), "", true);
        Answer.Whole page = (Answer.Whole)
                fixture.pages.proxyError(at("/").as("ada").navigation(), place, new ProxyFailure.SignedInAgain());
        assertThat(page.status()).isEqualTo(200);
        assertThat(text(page)).contains("Close this tab and return", "/.carrel/web/");
    }

    @Test
    void a_background_handover_does_not_leave_the_open_page() {
        assertThat(ada.visit(backgroundHandoverUrl(ada, "ada")).status()).isEqualTo(204);
        assertThat(text(ada.send(at("/").fetch()))).isEqualTo(PortalPagesFixture.FORWARDED);
        assertThat(text(ada.send(at("/.carrel/handover").fetch()))).isEqualTo("{\"user\":\"ada\"}");
    }

    @Test
    void a_background_handover_does_nothing_unless_the_same_user_is_signed_in() {
        PortalTestBrowser browser = fixture.newBrowser();
        assertThat(browser.visit(backgroundHandoverUrl(browser, "ada")).status())
                .isEqualTo(204);
        browser.signIn("ben");
        assertThat(browser.visit(backgroundHandoverUrl(browser, "ada")).status())
                .isEqualTo(204);
        assertThat(browser.visit(backgroundHandoverUrl(browser, "ben")).status())
                .isEqualTo(204);
        assertThat(browser.cookies(session.id() + ".localhost")).containsOnlyKeys("carrel_verifier");
    }

    @Test
    void a_background_handover_does_not_sign_a_participants_page_in_as_the_owner() {
        assertThat(ada.visit(backgroundHandoverUrl(ada, "ben")).status()).isEqualTo(204);
        assertThat(ada.cookies(session.id() + ".localhost")).containsOnlyKeys("carrel_verifier");
    }

    @Test
    void a_background_handover_requires_a_navigation_in_the_same_browser() {
        String way = backgroundHandoverUrl(fixture.newBrowser(), "ada");
        assertThat(header(ada.send(PortalTestBrowser.requestFor(URI.create(way)).fetch()), "Location"))
                .isEmpty();
        assertThat(ada.visit(way).status()).isEqualTo(204);
        assertThat(ada.cookies(session.id() + ".localhost")).isEmpty();
    }

    @Test
    void no_background_handover_is_offered_behind_an_authenticating_proxy() {
        fixture.proxyHeaders = Set.of(PortalPagesFixture.PROXY_USER);
        assertThat(text(ada.send(at("/.carrel/handover").fetch()))).isEqualTo("{}");
    }

    /// Returns the URL that the toolbar on the given user's page opens for a background handover.
    private String backgroundHandoverUrl(PortalTestBrowser browser, String user) {
        fixture.proxyHeaders = Set.of();
        String way = text(browser.send(at("/.carrel/handover").fetch()));
        return way.replaceAll("\\{\"url\":\"(.*)\"}", "$1") + "&quiet=" + user;
    }

    private TestRequest at(String target) {
        return TestRequest.get(target).at("http", origin);
    }

    /// Returns the URL that contains the handover code, without visiting that URL.
    private URI obtainEnterUrl(PortalTestBrowser visitor) {
        URI portal = URI.create(header(visitor.send(at("/").navigation()), "Location"));
        return URI.create(
                header(visitor.send(PortalTestBrowser.requestFor(portal).navigation("cross-site")), "Location"));
    }

    @Test
    void the_restart_link_skips_confirmation_only_for_the_same_app_and_user() {
        ada.visit("http://" + origin + "/");
        fixture.agent.end(session.id(), new End.Stopped("ada"));
        String link = text(ada.send(at("/").navigation()))
                .replaceFirst("(?s).*\"startUrl\":\"http://localhost:8080([^\"]+).*", "$1");
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        assertThat(text(ben.send(TestRequest.get(link).navigation("cross-site"))))
                .contains("consent.js");
        for (String changed : List.of(link + "&x=1", link.replace("?", "?x=1&"), link.replace("?", "/second?")))
            assertThat(text(ada.send(TestRequest.get(changed).navigation("cross-site"))))
                    .as(changed)
                    .contains("consent.js");
        Answer.Whole started = ada.send(TestRequest.get(link).navigation("cross-site"));
        assertThat(started.status()).isEqualTo(302);
        assertThat(started.headers()).extracting(Header::value).anyMatch(value -> value.matches("/wait/[a-z0-9]+"));
    }
}
