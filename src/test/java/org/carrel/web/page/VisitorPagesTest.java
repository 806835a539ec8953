package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Answer;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.Progress;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Apps for people without an account.
class VisitorPagesTest {
    private static final String SITE = "https://www.example.org";

    @TempDir
    Path directory;

    private PageHouse house;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        offer(house);
    }

    private static void offer(PageHouse house) {
        house.agent.offer(FakeAgent.app("show", "The <Show>", open(2, SITE)), Optional.empty());
        house.agent.offer(FakeAgent.app("plain", "Plain", open(2)), Optional.empty());
    }

    private static Audience open(int most, String... sites) {
        return new Audience(Set.of(), Set.of(), Optional.of(new Visitors(most))).embeddedIn(List.of(sites));
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void a_visitor_waits_at_the_apps_own_address_until_it_answers_there() {
        Visitor somebody = house.visitor();
        Answer.Whole waiting = somebody.visit("/app/show");
        assertThat(waiting.status()).isEqualTo(200);
        assertThat(text(waiting))
                .contains("<h1>The &lt;Show&gt;</h1>")
                .contains("Waiting in the queue")
                .contains("<noscript><meta http-equiv=\"refresh\" content=\"2\"></noscript>")
                .doesNotContain("Usually")
                .contains("<progress max=\"100\" aria-label=");
        Session session = only();
        assertThat(somebody.seen).last().isEqualTo("http://" + session.id() + ".localhost:8080/");
        house.agent.reach(session.id(), Progress.Stage.STARTING, 0);
        assertThat(text(somebody.visit("/app/show"))).contains("Starting");
        house.agent.ready(session.id());
        assertThat(text(somebody.visit("http://" + session.id() + ".localhost:8080/")))
                .isEqualTo(PageHouse.CARRIED);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void who_only_waits_for_a_busy_machine_is_not_told_that_it_is_full() {
        house.agent.waiting = new PlacementStage.Looking();
        assertThat(text(house.visitor().visit("/app/show"))).contains("One moment", "carrel-ticket=");
        house.agent.waiting = new PlacementStage.HolderSilent(List.of(new NodeName("n1")));
        assertThat(text(house.visitor().visit("/app/show"))).contains("One moment", "carrel-ticket=");
    }

    @Test
    void who_was_on_a_machine_that_fell_silent_begins_anew_by_a_click_or_after_a_while() {
        Visitor somebody = house.visitor();
        somebody.visit("/app/plain");
        Session old = only();
        house.agent.ready(old.id());
        house.agent.runsAt(old.id(), new NodeName("n2"));
        house.agent.sees(Members.silent(2, Instant.now().minusSeconds(10)));
        assertThat(text(somebody.visit("/app/plain")))
                .contains("is not responding")
                .contains("href=\"/app/plain?carrel-enter&amp;carrel-elsewhere=1\"");
        assertThat(sessions()).hasSize(1);
        house.agent.sees(Members.silent(2, Instant.now().minusSeconds(130)));
        assertThat(text(somebody.visit("/app/plain"))).contains("Waiting in the queue");
        assertThat(sessions()).hasSize(2);
    }

    @Test
    void the_block_is_filled_by_the_usual_time_which_the_page_names() {
        house.agent.usualStart = Duration.ofSeconds(1000);
        house.agent.at(Instant.now().minusSeconds(500));
        Visitor somebody = house.visitor();
        assertThat(text(somebody.visit("/app/plain")))
                .contains("Usually ready in 17 min")
                .contains("<progress max=\"100\" value=\"55\" ");
    }

    @Test
    void in_path_mode_it_is_the_same() throws IOException {
        try (PageHouse paths = new PageHouse(directory.resolve("paths"), Optional.empty())) {
            offer(paths);
            Visitor somebody = paths.visitor();
            assertThat(text(somebody.visit("/app/show"))).contains("Waiting in the queue");
            Session session =
                    paths.agent.current().sessions().values().iterator().next();
            paths.agent.ready(session.id());
            assertThat(text(somebody.visit("/s/" + session.id() + "/"))).isEqualTo(PageHouse.CARRIED);
            Answer.Whole other = paths.visitor()
                    .send(TestRequest.get("/s/" + session.id() + "/").navigation());
            assertThat(header(other, "Location")).isEqualTo("/app/show");
        }
    }

    @Test
    void each_browser_has_its_own_and_the_address_of_anothers_leads_to_ones_own() {
        Visitor one = house.visitor();
        Visitor other = house.visitor();
        one.visit("/app/show");
        Session first = only();
        house.agent.ready(first.id());
        assertThat(text(other.visit("http://" + first.id() + ".localhost:8080/")))
                .contains("Waiting in the queue");
        assertThat(sessions()).hasSize(2).extracting(Session::owner).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/cluster", "/admin", "/app/faithful", "/wait/aaaaaaaaaaaaaaab"})
    void to_the_portal_a_visitor_is_nobody(String path) {
        Visitor somebody = house.visitor();
        somebody.visit("/app/show");
        Answer.Whole answer = somebody.send(TestRequest.get(path).navigation());
        assertThat(header(answer, "Location")).startsWith("/sign-in");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void nobody_who_keeps_no_cookie_begins_anything() {
        Answer.Whole first = house.whole(TestRequest.get("/app/show").navigation());
        assertThat(header(first, "Location")).isEqualTo("/app/show?carrel-enter");
        Answer.Whole second =
                house.whole(TestRequest.get("/app/show?carrel-enter").navigation());
        assertThat(text(second)).contains("needs a cookie");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void an_image_a_program_and_a_browser_that_looks_ahead_begin_nothing() {
        Visitor somebody = house.visitor();
        somebody.send(TestRequest.get("/app/show").navigation());
        TestRequest second = TestRequest.get("/app/show?carrel-enter");
        somebody.send(second.with("Sec-Fetch-Dest", "image").with("Accept", "image/*"));
        somebody.send(second.with("Accept", "*/*"));
        somebody.send(second.navigation().with("Sec-Purpose", "prefetch;prerender"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void when_all_places_are_taken_one_is_told_the_place_and_gets_it_by_itself() {
        house.visitor().visit("/app/show");
        house.visitor().visit("/app/show");
        Visitor third = house.visitor();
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
        house.agent.end(sessions().getFirst().id(), new End.Idle("its visitor has left"));
        assertThat(text(third.visit("/app/show?carrel-enter"))).contains("Waiting in the queue");
    }

    @Test
    void without_a_machine_that_has_room_the_place_is_kept_by_a_ticket() {
        house.agent.waiting = new PlacementStage.InLine(4);
        Visitor somebody = house.visitor();
        assertThat(text(somebody.visit("/app/show")))
                .contains("You are number 4 in line")
                .contains("url=/app/show?carrel-enter&amp;carrel-ticket=test-1");
    }

    @Test
    void a_site_that_may_shows_the_app_within_its_page_with_cookies_for_that_page_alone() {
        Visitor framed = house.visitor();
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
        assertThat(header(leads, "Location")).isEqualTo("http://" + only().id() + ".localhost:8080/");
    }

    @Test
    void an_app_without_such_sites_opens_in_a_window_of_its_own() {
        Answer.Whole answer = house.whole(frame("/app/plain", "cross-site"));
        assertThat(text(answer)).contains("target=\"_blank\"").contains("in a new window");
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void a_visit_that_ended_says_so_and_a_failure_tells_strangers_nothing() {
        Visitor somebody = house.visitor();
        somebody.visit("/app/show");
        Session session = only();
        String address = "http://" + session.id() + ".localhost:8080/";
        house.agent.end(session.id(), new End.Idle("its visitor has left"));
        assertThat(text(somebody.visit(address)))
                .contains("None of its data was kept")
                .contains("href=\"http://localhost:8080/app/show\"");
        house.agent.end(session.id(), new End.Failed("/srv/secret is missing", List.of("at /srv/secret")));
        assertThat(text(somebody.visit(address)))
                .contains("The app stopped unexpectedly")
                .doesNotContain("secret");
    }

    /// R may end, or be stopped, while it is asked: the next look tells what became of it.
    @Test
    void a_visit_whose_program_hung_up_looks_again_by_itself() throws Exception {
        house.visitor().visit("/app/show");
        Destination.InSession place = new Destination.InSession(only().id(), "", true);
        Answer.Whole page = (Answer.Whole) house.pages.instead(
                TestRequest.get("/").at("http", only().id() + ".localhost:8080").navigation(),
                place,
                new Hindrance.BrokeOff("It closed the connection."));
        assertThat(page.status()).isEqualTo(503);
        assertThat(text(page)).contains("<meta http-equiv=\"refresh\" content=\"2");
    }

    @Test
    void a_place_in_line_outlives_an_upgrade() {
        house.agent.waiting = new PlacementStage.InLine(4);
        Visitor somebody = house.visitor();
        somebody.visit("/app/show");
        assertThat(text(somebody.visit("/app/show?enter&ticket=00c0ffee0017")))
                .contains("carrel-enter&amp;carrel-ticket=00c0ffee0017");
    }

    @Test
    void every_state_has_its_words_in_every_language() {
        for (String language : List.of("en", "fr"))
            for (String path : List.of("/app/show?carrel-enter", "/app/plain")) {
                TestRequest request = frame(path, "same-origin").with("Accept-Language", language);
                assertThat(text(house.whole(request)))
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
        return List.copyOf(house.agent.current().sessions().values());
    }

    private Session only() {
        assertThat(sessions()).hasSize(1);
        return sessions().getFirst();
    }
}
