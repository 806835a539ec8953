package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.session.Progress;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the pages of apps that are open to anonymous visitors.
class VisitorPagesTest {
    private static final String SITE = "https://www.example.org";

    @TempDir
    Path directory;

    private PortalPagesFixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        offer(fixture);
    }

    private static void offer(PortalPagesFixture fixture) {
        fixture.agent.offer(FakeAgent.app("show", "The <Show>", open(2, SITE)), Optional.empty());
        fixture.agent.offer(FakeAgent.app("plain", "Plain", open(2)), Optional.empty());
    }

    private static Audience open(int maxVisitors, String... sites) {
        return new Audience(Set.of(), Set.of(), Optional.of(new Visitors(maxVisitors))).embeddedIn(List.of(sites));
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_visitor_waits_on_the_session_origin_until_the_app_responds() {
        PortalTestBrowser somebody = fixture.newBrowser();
        Answer.Whole waiting = somebody.visit("/app/show");
        assertThat(waiting.status()).isEqualTo(200);
        assertThat(text(waiting))
                .contains("<h1>The &lt;Show&gt;</h1>")
                .contains("Waiting in the queue")
                .contains("<noscript><meta http-equiv=\"refresh\" content=\"2\"></noscript>")
                .doesNotContain("Usually")
                .contains("<progress max=\"100\" aria-label=");
        Session session = onlySession();
        assertThat(somebody.requestedUrls).last().isEqualTo("http://" + session.id() + ".localhost:8080/");
        fixture.agent.advanceTo(session.id(), Progress.Stage.STARTING, 0);
        assertThat(text(somebody.visit("/app/show"))).contains("Starting");
        fixture.agent.ready(session.id());
        assertThat(text(somebody.visit("http://" + session.id() + ".localhost:8080/")))
                .isEqualTo(PortalPagesFixture.FORWARDED);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_slow_node_is_not_reported_as_full() {
        fixture.agent.waiting = new PlacementStage.Looking();
        assertThat(text(fixture.newBrowser().visit("/app/show"))).contains("One moment", "carrel-ticket=");
        fixture.agent.waiting = new PlacementStage.HolderUnresponsive(List.of(new NodeName("n1")));
        assertThat(text(fixture.newBrowser().visit("/app/show"))).contains("One moment", "carrel-ticket=");
    }

    @Test
    void a_visitor_on_an_unreachable_node_gets_a_new_session_by_click_or_after_a_delay() {
        PortalTestBrowser somebody = fixture.newBrowser();
        somebody.visit("/app/plain");
        Session old = onlySession();
        fixture.agent.ready(old.id());
        fixture.agent.moveTo(old.id(), new NodeName("n2"));
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minusSeconds(10)));
        assertThat(text(somebody.visit("/app/plain")))
                .contains("is not responding")
                .contains("href=\"/app/plain?carrel-enter&amp;carrel-elsewhere=1\"");
        assertThat(sessions()).hasSize(1);
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minusSeconds(130)));
        assertThat(text(somebody.visit("/app/plain"))).contains("Waiting in the queue");
        assertThat(sessions()).hasSize(2);
    }

    @Test
    void the_progress_bar_is_based_on_the_typical_start_time() {
        fixture.agent.typicalStartTime = Duration.ofSeconds(1000);
        fixture.agent.setTime(Instant.now().minusSeconds(500));
        PortalTestBrowser somebody = fixture.newBrowser();
        assertThat(text(somebody.visit("/app/plain")))
                .contains("Usually ready in 17 min")
                .contains("<progress max=\"100\" value=\"55\" ");
    }

    @Test
    void visitor_sessions_also_work_in_path_mode() throws IOException {
        try (PortalPagesFixture paths = new PortalPagesFixture(directory.resolve("paths"), Optional.empty())) {
            offer(paths);
            PortalTestBrowser somebody = paths.newBrowser();
            assertThat(text(somebody.visit("/app/show"))).contains("Waiting in the queue");
            Session session =
                    paths.agent.current().sessions().values().iterator().next();
            paths.agent.ready(session.id());
            assertThat(text(somebody.visit("/s/" + session.id() + "/"))).isEqualTo(PortalPagesFixture.FORWARDED);
            Answer.Whole other = paths.newBrowser()
                    .send(TestRequest.get("/s/" + session.id() + "/").navigation());
            assertThat(header(other, "Location")).isEqualTo("/app/show");
        }
    }

    @Test
    void opening_another_visitors_url_starts_a_separate_session() {
        PortalTestBrowser one = fixture.newBrowser();
        PortalTestBrowser other = fixture.newBrowser();
        one.visit("/app/show");
        Session first = onlySession();
        fixture.agent.ready(first.id());
        assertThat(text(other.visit("http://" + first.id() + ".localhost:8080/")))
                .contains("Waiting in the queue");
        assertThat(sessions()).hasSize(2).extracting(Session::owner).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/cluster", "/admin", "/app/faithful", "/wait/aaaaaaaaaaaaaaab"})
    void the_portal_treats_a_visitor_as_signed_out(String path) {
        PortalTestBrowser somebody = fixture.newBrowser();
        somebody.visit("/app/show");
        Answer.Whole answer = somebody.send(TestRequest.get(path).navigation());
        assertThat(header(answer, "Location")).startsWith("/sign-in");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_client_without_cookies_cannot_start_a_session() {
        Answer.Whole first = fixture.send(TestRequest.get("/app/show").navigation());
        assertThat(header(first, "Location")).isEqualTo("/app/show?carrel-enter");
        Answer.Whole second =
                fixture.send(TestRequest.get("/app/show?carrel-enter").navigation());
        assertThat(text(second)).contains("needs a cookie");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void image_non_browser_and_prefetch_requests_start_no_session() {
        PortalTestBrowser somebody = fixture.newBrowser();
        somebody.send(TestRequest.get("/app/show").navigation());
        TestRequest second = TestRequest.get("/app/show?carrel-enter");
        somebody.send(second.with("Sec-Fetch-Dest", "image").with("Accept", "image/*"));
        somebody.send(second.with("Accept", "*/*"));
        somebody.send(second.navigation().with("Sec-Purpose", "prefetch;prerender"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void at_the_visitor_limit_the_page_shows_the_queue_position_and_continues_automatically() {
        fixture.newBrowser().visit("/app/show");
        fixture.newBrowser().visit("/app/show");
        PortalTestBrowser third = fixture.newBrowser();
        Answer.Whole waits = third.visit("/app/show");
        assertThat(waits.status()).isEqualTo(200);
        TestRequest script = TestRequest.get("/app/show?carrel-enter")
                .with("Accept", "text/html")
                .with("Sec-Fetch-Site", "same-origin")
                .with("Sec-Fetch-Dest", "empty");
        assertThat(third.send(script).status()).isEqualTo(503);
        assertThat(third.send(script.with(ExpectedRefusals.EXPECTS, "503")).status())
                .isEqualTo(200);
        assertThat(header(waits, "Retry-After")).isEqualTo("2");
        assertThat(text(waits))
                .contains("You are number 1 in line")
                .contains("This page will continue automatically")
                .contains("content=\"2;url=/app/show?carrel-enter\"");
        fixture.agent.end(sessions().getFirst().id(), End.Idle.because(Message.plain("its visitor has left")));
        assertThat(text(third.visit("/app/show?carrel-enter"))).contains("Waiting in the queue");
    }

    @Test
    void a_ticket_keeps_the_queue_position_while_all_nodes_are_full() {
        fixture.agent.waiting = new PlacementStage.Queued(4);
        PortalTestBrowser somebody = fixture.newBrowser();
        assertThat(text(somebody.visit("/app/show")))
                .contains("You are number 4 in line")
                .contains("url=/app/show?carrel-enter&amp;carrel-ticket=test-1");
    }

    @Test
    void an_allowed_site_can_embed_the_app_with_partitioned_cookies() {
        PortalTestBrowser framed = fixture.newBrowser();
        Answer.Whole entrance = framed.send(frame("/app/show", "cross-site"));
        assertThat(entrance.status()).isEqualTo(200);
        assertThat(header(entrance, "Content-Security-Policy")).contains("frame-ancestors 'self' " + SITE + ";");
        assertThat(header(entrance, "X-Frame-Options")).isEmpty();
        assertThat(header(entrance, "Set-Cookie")).contains("SameSite=None; Partitioned; Secure");
        assertThat(text(entrance)).contains("<meta http-equiv=\"refresh\" content=\"0;url=/app/show?carrel-enter\">");
        assertThat(sessions()).as("the browser hasn't shown it yet").isEmpty();
        framed.send(frame("/app/show?carrel-enter", "cross-site"));
        assertThat(sessions()).as("a site that may not show it leads past it").isEmpty();
        Answer.Whole leads = framed.send(frame("/app/show?carrel-enter", "same-origin"));
        assertThat(header(leads, "Location"))
                .isEqualTo("http://" + onlySession().id() + ".localhost:8080/");
    }

    @Test
    void an_app_that_cannot_be_embedded_opens_in_a_new_window() {
        Answer.Whole answer = fixture.send(frame("/app/plain", "cross-site"));
        assertThat(text(answer)).contains("target=\"_blank\"").contains("in a new window");
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void an_ended_session_is_reported_to_a_visitor_without_failure_details() {
        PortalTestBrowser somebody = fixture.newBrowser();
        somebody.visit("/app/show");
        Session session = onlySession();
        String address = "http://" + session.id() + ".localhost:8080/";
        fixture.agent.end(session.id(), End.Idle.because(Message.plain("its visitor has left")));
        assertThat(text(somebody.visit(address)))
                .contains("None of its data was kept")
                .contains("href=\"http://localhost:8080/app/show\"");
        fixture.agent.end(
                session.id(), new End.Failed(Message.plain("/srv/secret is missing"), List.of("at /srv/secret")));
        assertThat(text(somebody.visit(address)))
                .contains("The app stopped unexpectedly")
                .doesNotContain("secret");
    }

    /// R may exit or be stopped during a request. The next page load shows what happened.
    @Test
    void the_page_reloads_automatically_after_the_app_closes_the_connection() throws Exception {
        fixture.newBrowser().visit("/app/show");
        Destination.InSession place = new Destination.InSession(onlySession().id(), "", true);
        Answer.Whole page = (Answer.Whole) fixture.pages.proxyError(
                TestRequest.get("/")
                        .at("http", onlySession().id() + ".localhost:8080")
                        .navigation(),
                place,
                new ProxyFailure.ConnectionClosed(Message.plain("It closed the connection.")));
        assertThat(page.status()).isEqualTo(503);
        assertThat(text(page)).contains("<meta http-equiv=\"refresh\" content=\"2");
    }

    @Test
    void a_queue_position_survives_an_upgrade() {
        fixture.agent.waiting = new PlacementStage.Queued(4);
        PortalTestBrowser somebody = fixture.newBrowser();
        somebody.visit("/app/show");
        assertThat(text(somebody.visit("/app/show?enter&ticket=00c0ffee0017")))
                .contains("carrel-enter&amp;carrel-ticket=00c0ffee0017");
    }

    @Test
    void every_state_has_a_message_in_every_language() {
        for (String language : List.of("en", "fr"))
            for (String path : List.of("/app/show?carrel-enter", "/app/plain")) {
                TestRequest request = frame(path, "same-origin").with("Accept-Language", language);
                assertThat(text(fixture.send(request)))
                        .contains("<html lang=\"" + language + "\">")
                        .doesNotContain("{{")
                        .doesNotContain("id=\"said\" role=\"status\"></p>");
            }
    }

    private static TestRequest frame(String target, String site) {
        return TestRequest.get(target)
                .with("Sec-Fetch-Dest", "iframe")
                .with("Sec-Fetch-Mode", "navigate")
                .with("Sec-Fetch-Site", site)
                .with("Accept", "text/html");
    }

    private List<Session> sessions() {
        return List.copyOf(fixture.agent.current().sessions().values());
    }

    private Session onlySession() {
        assertThat(sessions()).hasSize(1);
        return sessions().getFirst();
    }
}
