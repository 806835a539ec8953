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
import org.carrel.base.http.Answer;
import org.carrel.domain.app.Audience;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests apps that require an account and are embedded in another site's page. The frame has separate cookies, because
/// browsers partition them.
class FramePagesTest {
    private static final String SITE = "https://courses.example.org";
    private static final String PORTAL = "http://localhost:8080";
    private static final String BUTTON = "<main class=\"sign-in\">";

    private PortalPagesFixture fixture;
    private PortalTestBrowser window;
    private PortalTestBrowser frame;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new PortalPagesFixture(directory);
        offer("quiz", Audience.EVERYBODY, SITE);
        offer("plots", Audience.EVERYBODY, SITE, "https://www.example.org");
        offer("payroll", Audience.EVERYBODY, "https://intranet.example.org");
        offer("marks", new Audience(Set.of(), Set.of("staff")), SITE);
        window = fixture.newBrowser();
        frame = fixture.newBrowser();
        window.signIn("ada");
    }

    private void offer(String id, Audience audience, String... sites) {
        fixture.agent.offer(FakeAgent.app(id, id, audience.embeddedIn(List.of(sites))), Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_signed_out_user_gets_a_sign_in_button_that_only_allowed_sites_can_embed() {
        Answer.Whole page = load("/app/quiz?week=3", "cross-site");
        assertThat(text(page)).contains(BUTTON, "href=\"/frame/quiz?week=3\"");
        assertThat(header(page, "Content-Security-Policy")).contains("frame-ancestors 'self' " + SITE + ";");
    }

    @Test
    void a_page_that_cannot_be_embedded_shows_a_generic_button() {
        for (String path : List.of("/", "/app/secret", "/app/none"))
            assertThat(text(load(path, "cross-site"))).contains("<main class=\"window\">", "<h1>Lab</h1>");
    }

    @Test
    void a_grant_from_the_sign_in_window_opens_the_users_session_in_the_frame() {
        signIn();
        assertThat(text(enter("quiz"))).contains("<progress");
        Session session = sessions().getFirst();
        assertThat(session.owner().value()).isEqualTo("ada");
        fixture.agent.ready(session.id());
        assertThat(text(enter("quiz"))).isEqualTo(PortalPagesFixture.FORWARDED);
    }

    @Test
    void another_site_cannot_skip_the_page_that_restricts_frame_ancestors() {
        signIn();
        load("/app/quiz?carrel-enter", "cross-site");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void a_sign_in_is_valid_only_for_the_apps_of_the_embedding_site() {
        signIn();
        assertThat(text(enter("payroll"))).contains(BUTTON);
        assertThat(enter("marks").status()).isEqualTo(403);
        enter("plots");
        assertThat(sessions()).extracting(it -> it.app().value()).containsExactly("plots");
    }

    @Test
    void the_frames_cookie_opens_neither_the_portal_nor_sessions_of_other_apps() {
        signIn();
        Session other = fixture.readySession("ada");
        frame.visit("/");
        assertThat(frame.requestedUrls).last().isEqualTo(PORTAL + "/sign-in");
        String handOver = "/handover?session=" + other.id() + "&challenge=" + "a".repeat(43);
        assertThat(load(handOver, "same-origin").status()).isEqualTo(403);
    }

    @Test
    void a_grant_requires_the_portal_origin_and_the_same_app_and_expires_in_minutes() {
        String grant = grant();
        redeem("quiz", grant, SITE);
        redeem("payroll", grant, PORTAL);
        fixture.clock.advance(Duration.ofMinutes(6));
        redeem("quiz", grant, PORTAL);
        assertThat(frame.cookies("localhost")).isEmpty();
    }

    @Test
    void signing_out_of_the_portal_also_signs_out_the_frame() throws IOException {
        signIn();
        fixture.auth.signOut(window.withCookies(TestRequest.get("/")));
        assertThat(text(enter("quiz"))).contains(BUTTON);
    }

    @Test
    void a_frame_with_blocked_cookies_offers_to_open_a_window() {
        String next = header(redeem("quiz", grant(), PORTAL), "Location");
        frame.cookies("localhost").clear();
        assertThat(text(load(next, "same-origin"))).contains("<main class=\"cookies\">");
    }

    @Test
    void a_handover_that_arrives_from_another_site_without_the_cookie_is_repeated_once() {
        signIn();
        enter("quiz");
        frame.cookies("localhost").clear();
        String handOver = "/handover?session=" + sessions().getFirst().id();
        assertThat(text(load(handOver, "cross-site"))).contains("<main class=\"entering\">", "url=" + handOver);
        assertThat(text(load(handOver, "same-origin"))).contains(BUTTON);
    }

    @Test
    void a_frame_that_has_the_portal_cookie_needs_no_click() {
        frame = window;
        assertThat(text(load("/app/quiz", "same-site"))).contains("<main class=\"entering\">");
        enter("quiz");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void only_the_sign_in_page_for_a_frame_omits_the_opener_policy() {
        PortalTestBrowser stranger = fixture.newBrowser();
        assertThat(header(stranger.visit("/"), "Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
        assertThat(header(stranger.visit("/frame/quiz"), "Cross-Origin-Opener-Policy"))
                .isEmpty();
    }

    @Test
    void the_frame_shows_a_moving_home_as_an_ordinary_start() {
        signIn();
        fixture.agent.waiting = new PlacementStage.MovingHome(40);
        assertThat(text(enter("quiz"))).contains("One moment").doesNotContain("cannot be shown");
    }

    @Test
    void the_frame_shows_the_queue_and_polling_keeps_the_position() {
        signIn();
        fixture.agent.waiting = new PlacementStage.Queued(3);
        String next =
                text(enter("quiz")).replaceFirst("(?s).*url=([^\"]+)\".*", "$1").replace("&amp;", "&");
        TestRequest script = TestRequest.get(next)
                .with("Accept", "text/html")
                .with("Sec-Fetch-Dest", "empty")
                .with("Sec-Fetch-Site", "same-origin");
        assertThat(text(frame.send(script))).contains("number 3 in line");
        assertThat(fixture.agent.requests.getLast().ticket())
                .isEqualTo(fixture.agent.requests.getFirst().ticket());
    }

    private void signIn() {
        assertThat(header(redeem("quiz", grant(), PORTAL), "Set-Cookie")).contains("HttpOnly", "Partitioned");
    }

    private String grant() {
        return text(window.visit("/frame/quiz")).replaceFirst("(?s).*\"grant\":\"([^\"]+)\".*", "$1");
    }

    private Answer.Whole redeem(String app, String grant, String origin) {
        return frame.send(TestRequest.post("/frame/" + app)
                .with("Origin", origin)
                .with("Sec-Fetch-Dest", "iframe")
                .form("grant=" + grant));
    }

    private Answer.Whole enter(String app) {
        return load("/app/" + app + "?carrel-enter", "same-origin");
    }

    private Answer.Whole load(String address, String from) {
        URI at = URI.create(PORTAL).resolve(address);
        Answer.Whole answer = frame.send(PortalTestBrowser.requestFor(at)
                .with("Accept", "text/html")
                .with("Sec-Fetch-Dest", "iframe")
                .with("Sec-Fetch-Site", from));
        return answer.status() / 100 == 3
                ? load(at.resolve(header(answer, "Location")).toString(), from)
                : answer;
    }

    private List<Session> sessions() {
        return List.copyOf(fixture.agent.current().sessions().values());
    }
}
