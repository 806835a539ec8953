package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.Audience;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Answer;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Apps of users with an account, in another site's page. The frame has cookies of its own, as browsers keep them.
class FramePagesTest {
    private static final String SITE = "https://courses.example.org";
    private static final String PORTAL = "http://localhost:8080";
    private static final String BUTTON = "<main class=\"sign-in\">";

    private PageHouse house;
    private Visitor window;
    private Visitor frame;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        house = new PageHouse(directory);
        offer("quiz", Audience.EVERYBODY, SITE);
        offer("plots", Audience.EVERYBODY, SITE, "https://www.example.org");
        offer("payroll", Audience.EVERYBODY, "https://intranet.example.org");
        offer("marks", new Audience(Set.of(), Set.of("staff")), SITE);
        window = house.visitor();
        frame = house.visitor();
        window.signIn("ada");
    }

    private void offer(String id, Audience audience, String... sites) {
        house.agent.offer(FakeAgent.app(id, id, audience.embeddedIn(List.of(sites))), Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void a_stranger_gets_a_button_on_a_page_that_only_the_named_sites_can_show() {
        Answer.Whole page = load("/app/quiz?week=3", "cross-site");
        assertThat(text(page)).contains(BUTTON, "href=\"/frame/quiz?week=3\"");
        assertThat(header(page, "Content-Security-Policy")).contains("frame-ancestors 'self' " + SITE + ";");
    }

    @Test
    void what_is_not_embedded_is_a_button_that_tells_nothing_of_it() {
        for (String path : List.of("/", "/app/secret", "/app/none"))
            assertThat(text(load(path, "cross-site"))).contains("<main class=\"window\">", "<h1>Lab</h1>");
    }

    @Test
    void the_windows_grant_leads_the_frame_into_its_users_own_session() {
        signIn();
        assertThat(text(enter("quiz"))).contains("<progress");
        Session session = sessions().getFirst();
        assertThat(session.owner().value()).isEqualTo("ada");
        house.agent.ready(session.id());
        assertThat(text(enter("quiz"))).isEqualTo(PageHouse.CARRIED);
    }

    @Test
    void another_site_cannot_skip_the_page_that_names_the_sites() {
        signIn();
        load("/app/quiz?carrel-enter", "cross-site");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void one_sign_in_does_for_the_apps_of_that_site_and_for_no_others() {
        signIn();
        assertThat(text(enter("payroll"))).contains(BUTTON);
        assertThat(enter("marks").status()).isEqualTo(403);
        enter("plots");
        assertThat(sessions()).extracting(it -> it.app().value()).containsExactly("plots");
    }

    @Test
    void the_frames_cookie_opens_neither_the_portal_nor_sessions_of_other_apps() {
        signIn();
        Session other = house.ready("ada");
        frame.visit("/");
        assertThat(frame.seen).last().isEqualTo(PORTAL + "/sign-in");
        String handOver = "/handover?session=" + other.id() + "&challenge=" + "a".repeat(43);
        assertThat(load(handOver, "same-origin").status()).isEqualTo(403);
    }

    @Test
    void a_grant_holds_from_our_own_page_for_its_own_app_and_for_minutes() {
        String grant = grant();
        redeem("quiz", grant, SITE);
        redeem("payroll", grant, PORTAL);
        house.clock.advance(Duration.ofMinutes(6));
        redeem("quiz", grant, PORTAL);
        assertThat(frame.jar("localhost")).isEmpty();
    }

    @Test
    void who_signs_out_at_the_portal_is_out_in_the_frame() throws IOException {
        signIn();
        house.auth.signOut(window.withCookies(TestRequest.get("/")));
        assertThat(text(enter("quiz"))).contains(BUTTON);
    }

    @Test
    void a_frame_that_keeps_no_cookies_offers_a_window() {
        String next = header(redeem("quiz", grant(), PORTAL), "Location");
        frame.jar("localhost").clear();
        assertThat(text(load(next, "same-origin"))).contains("<main class=\"cookies\">");
    }

    @Test
    void a_frame_that_is_sent_the_portals_cookie_needs_no_click() {
        frame = window;
        assertThat(text(load("/app/quiz", "same-site"))).contains("<main class=\"entering\">");
        enter("quiz");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void only_the_sign_in_for_a_frame_stays_within_reach_of_its_opener() {
        Visitor stranger = house.visitor();
        assertThat(header(stranger.visit("/"), "Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
        assertThat(header(stranger.visit("/frame/quiz"), "Cross-Origin-Opener-Policy"))
                .isEmpty();
    }

    @Test
    void the_line_is_shown_in_the_frame_and_its_script_keeps_the_place() {
        signIn();
        house.agent.waiting = new PlacementStage.InLine(3);
        String next =
                text(enter("quiz")).replaceFirst("(?s).*url=([^\"]+)\".*", "$1").replace("&amp;", "&");
        TestRequest script = TestRequest.get(next)
                .with("Accept", "text/html")
                .with("Sec-Fetch-Dest", "empty")
                .with("Sec-Fetch-Site", "same-origin");
        assertThat(text(frame.send(script))).contains("number 3 in line");
        assertThat(house.agent.asked.getLast().ticket())
                .isEqualTo(house.agent.asked.getFirst().ticket());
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
        Answer.Whole answer = frame.send(Visitor.to(at)
                .with("Accept", "text/html")
                .with("Sec-Fetch-Dest", "iframe")
                .with("Sec-Fetch-Site", from));
        return answer.status() / 100 == 3
                ? load(at.resolve(header(answer, "Location")).toString(), from)
                : answer;
    }

    private List<Session> sessions() {
        return List.copyOf(house.agent.current().sessions().values());
    }
}
