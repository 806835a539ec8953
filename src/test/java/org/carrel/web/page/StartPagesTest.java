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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.SessionRequest;
import org.carrel.cluster.view.View;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartPagesTest {
    @TempDir
    Path directory;

    private PageHouse house;
    private Visitor ada;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        ada = house.visitor();
        ada.signIn("ada");
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void an_address_that_was_typed_starts_and_leads_to_where_one_waits() {
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation("none"));
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).isEqualTo("/wait/" + only().id());
        Answer.Whole waiting = ada.visit("/wait/" + only().id());
        assertThat(waiting.status()).isEqualTo(200);
        assertThat(text(waiting))
                .contains("\"eventsUrl\":\"/api/v1/sessions/" + only().id() + "/events\"")
                .contains("\"usualMs\":800");
    }

    @Test
    void who_asks_for_what_starts_at_once_is_led_straight_to_it() throws Exception {
        house.agent.usualStart = Duration.ofMillis(100);
        try (ExecutorService browser = Executors.newVirtualThreadPerTaskExecutor();
                Feed<View> views = house.agent.follow()) {
            Future<Answer.Whole> answer = browser.submit(
                    () -> ada.send(TestRequest.get("/app/faithful").navigation("none")));
            while (views.next(Duration.ofSeconds(10)).orElseThrow().sessions().isEmpty()) Thread.onSpinWait();
            house.agent.ready(only().id());
            assertThat(header(answer.get(), "Location")).isEqualTo("http://" + only().id() + ".localhost:8080/");
        }
    }

    @Test
    void a_click_on_our_own_page_starts() {
        ada.send(TestRequest.get("/app/faithful").navigation("same-origin"));
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_session_that_is_ready_is_led_to_on_its_own_origin() {
        Session session = house.ready("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_session_on_a_silent_machine_is_begun_anew_elsewhere_by_one_click() {
        Session old = onSilentMachine("ada", Duration.ofSeconds(10));
        Answer.Whole choice = ada.send(TestRequest.get("/app/faithful?x=1").navigation());
        assertThat(choice.status()).isEqualTo(200);
        assertThat(text(choice))
                .contains("\"node\":\"n2\"")
                .contains("\"elsewhereUrl\":\"/app/faithful?carrel-elsewhere=1\\u0026x=1\"")
                .contains("\"anewAt\"");
        assertThat(sessions()).hasSize(1);
        Answer.Whole begun =
                ada.send(TestRequest.get("/app/faithful?carrel-elsewhere=1&x=1").navigation());
        assertThat(house.agent.asked.getLast().elsewhere()).isTrue();
        assertThat(header(begun, "Location"))
                .startsWith("/wait/")
                .doesNotContain(old.id().value())
                .endsWith("?x=1");
    }

    @Test
    void after_a_while_the_link_begins_anew_by_itself_unless_somebody_elses_page_led_there() {
        onSilentMachine("ada", Duration.ofMinutes(3));
        assertThat(ada.send(TestRequest.get("/app/faithful").navigation("cross-site"))
                        .status())
                .isEqualTo(200);
        assertThat(ada.send(TestRequest.get("/app/faithful?carrel-elsewhere=1").navigation("cross-site"))
                        .status())
                .isEqualTo(200);
        assertThat(sessions()).hasSize(1);
        assertThat(ada.send(TestRequest.get("/app/faithful").navigation()).status())
                .isEqualTo(302);
        assertThat(sessions()).hasSize(2);
    }

    @Test
    void a_page_of_a_session_whose_machine_is_silent_leads_to_that_choice() throws InterruptedException {
        Session old = onSilentMachine("ada", Duration.ofSeconds(10));
        Destination.InSession place = new Destination.InSession(old.id(), "", true);
        TestRequest page = TestRequest.get("/").navigation().as("ada");
        Answer.Whole answer = (Answer.Whole) house.pages.instead(page, place, new Verdict.Unreachable("no route"));
        assertThat(header(answer, "Location")).endsWith("/app/faithful");
        Answer.Whole script = (Answer.Whole) house.pages.instead(
                TestRequest.get("/data").with("Accept", "application/json").as("ada"),
                place,
                new Verdict.Unreachable("no route"));
        assertThat(script.status()).isEqualTo(503);
    }

    @Test
    void a_machine_that_may_have_the_session_is_waited_for_no_longer() {
        NodeName there = new NodeName("n2");
        house.agent.waiting = new PlacementStage.HolderSilent(List.of(there));
        house.agent.sees(Members.silent(2, Instant.now().minusSeconds(10)));
        ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(sessions()).isEmpty();
        house.agent.sees(Members.silent(2, Instant.now().minusSeconds(130)));
        ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(sessions()).hasSize(1);
    }

    private Session onSilentMachine(String user, Duration silence) {
        Session session = house.ready(user);
        house.agent.runsAt(session.id(), new NodeName("n2"));
        house.agent.sees(Members.silent(2, Instant.now().minus(silence)));
        return session;
    }

    @Test
    void what_stands_behind_the_question_mark_is_the_apps() {
        String link = "/app/faithful?_state_id_=3f%2F&to=report/3&carrel-on=n1";
        Answer.Whole answer = ada.send(TestRequest.get(link).navigation());
        assertThat(header(answer, "Location")).isEqualTo("/wait/" + only().id() + "?_state_id_=3f%2F&to=report/3");
        assertThat(text(ada.visit("/wait/" + only().id() + "?bins=5"))).contains("\"landing\":\"?bins=5\"");
        house.agent.ready(only().id());
        assertThat(header(ada.send(TestRequest.get(link).navigation()), "Location"))
                .isEqualTo("http://" + only().id() + ".localhost:8080/report/3?_state_id_=3f%2F");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on=Monday&station=7", "ask=price", "ticket=17", "enter=1", "elsewhere=1", "on=n1"})
    void parameters_that_our_pages_have_words_for_too_reach_the_app(String query) {
        Session session = house.ready("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?" + query).navigation());
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/?" + query);
    }

    @Test
    void a_link_may_name_the_machine_and_what_is_none_of_ours_names_none() {
        ada.send(TestRequest.get("/app/faithful?on=Monday").navigation());
        ada.send(TestRequest.get("/app/faithful/second?on=n1").navigation());
        assertThat(house.agent.asked)
                .extracting(SessionRequest::on)
                .containsExactly(Optional.empty(), Optional.of(new NodeName("n1")));
    }

    @Test
    void a_link_may_choose_of_what_the_app_offers_and_the_app_sees_it_too() {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        house.agent.offer(
                FakeAgent.app("desk", "Desk", Audience.EVERYBODY).offering(new Choices(List.of(size), Selection.NONE)),
                Optional.empty());
        Answer.Whole answer =
                ada.send(TestRequest.get("/app/desk?size=large&station=7").navigation());
        assertThat(header(answer, "Location")).endsWith("?size=large&station=7");
        assertThat(house.agent.asked.getFirst().selection()).hasToString("size=large");
        Answer.Whole refused =
                ada.send(TestRequest.get("/app/desk/other?size=huge").navigation());
        assertThat(refused.status()).isEqualTo(400);
        assertThat(text(refused)).contains("valid options: small, large");
        assertThat(house.agent.asked).hasSize(1);
    }

    /// As ShinyProxy did; its own addresses of pages below an app are translated.
    @Test
    void where_links_are_whole_the_app_gets_to_as_well() throws IOException {
        try (PageHouse whole =
                new PageHouse(directory.resolve("whole"), Optional.of("localhost"), Optional.empty(), true)) {
            Visitor ben = whole.visitor();
            ben.signIn("ben");
            String below = "http://" + whole.ready("ben").id() + ".localhost:8080/";
            String dates = "?from=2026-01-01&to=2026-12-31";
            assertThat(header(ben.send(TestRequest.get("/app/faithful" + dates).navigation()), "Location"))
                    .isEqualTo(below + dates);
            assertThat(header(
                            ben.send(TestRequest.get("/app/faithful?carrel-to=a&to=b")
                                    .navigation()),
                            "Location"))
                    .isEqualTo(below + "a?to=b");
        }
    }

    @Test
    void a_link_from_elsewhere_asks_before_it_leads_to_a_place_in_a_session() {
        Session session = house.ready("ada");
        Answer.Whole plain = ada.send(TestRequest.get("/app/faithful").navigation("cross-site"));
        assertThat(header(plain, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
        Answer.Whole deep = ada.send(TestRequest.get("/app/faithful?delete=all").navigation("cross-site"));
        assertThat(deep.status()).isEqualTo(200);
        assertThat(text(deep)).contains("\"action\":\"/app/faithful?delete=all\"");
        // also when it first led through the sign-in
        Answer.Whole form = house.visitor()
                .send(TestRequest.get("/sign-in?next=%2Fapp%2Ffaithful%3Fdelete%3Dall")
                        .navigation("cross-site"));
        assertThat(text(form)).contains("\"next\":\"/app/faithful?carrel-ask=1\\u0026delete=all\"");
        Answer.Whole after = ada.send(
                TestRequest.get("/app/faithful?carrel-ask=1&delete=all").navigation("same-origin"));
        assertThat(after.status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/other.example", "%5Cx", "..%2Fadmin", "a/%2e%2e/b", "a/%252e%252e/b", "a%3Fb", "%zz", "a%0Ab"})
    void a_place_out_of_the_session_is_none(String to) {
        Session session = house.ready("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?to=" + to).navigation());
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
    }

    @Test
    void several_sessions_of_one_app_are_told_apart_by_name() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        ada.send(TestRequest.get("/app/faithful/second").navigation());
        ada.send(TestRequest.get("/app/faithful/second/").navigation());
        assertThat(sessions()).extracting(it -> it.key().name()).containsExactlyInAnyOrder("default", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site"})
    void a_link_from_elsewhere_asks_first(String site) {
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?x=1").navigation(site));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer)).contains("\"appTitle\":\"Old Faithful\"").contains("\"action\":\"/app/faithful?x=1\"");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void a_link_from_elsewhere_asks_also_when_it_first_led_through_the_sign_in() {
        Visitor stranger = house.visitor();
        Answer.Whole first = stranger.send(TestRequest.get("/app/faithful").navigation("cross-site"));
        String signIn = header(first, "Location");
        Answer.Whole form = stranger.send(TestRequest.get(signIn).navigation("cross-site"));
        assertThat(text(form)).contains("\"next\":\"/app/faithful?carrel-ask=1\"");
        stranger.signIn("ben", "ben-pw", "/app/faithful?carrel-ask=1");
        stranger.send(TestRequest.get("/app/faithful?carrel-ask=1").navigation("same-origin"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void the_button_of_the_consent_page_starts() {
        String csrf = csrf();
        Answer.Whole answer = ada.send(TestRequest.post("/app/faithful")
                .with("Origin", "http://localhost:8080")
                .form("csrf=" + PageContext.encoded(csrf)));
        assertThat(answer.status()).isEqualTo(303);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_form_of_somebody_else_starts_nothing() {
        String csrf = csrf();
        Visitor ben = house.visitor();
        ben.signIn("ben");
        String form = "csrf=" + PageContext.encoded(csrf);
        assertThat(ben.send(TestRequest.post("/app/faithful")
                                .with("Origin", "http://localhost:8080")
                                .form(form))
                        .status())
                .isEqualTo(403);
        for (String origin : List.of("null", "http://evil.example", "http://localhost:8081"))
            assertThat(ada.send(TestRequest.post("/app/faithful")
                                    .with("Origin", origin)
                                    .form(form))
                            .status())
                    .isEqualTo(403);
        assertThat(ada.send(TestRequest.post("/app/faithful").form(form)).status())
                .isEqualTo(403);
        assertThat(sessions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "script", "iframe", "empty", "style", "object"})
    void nothing_but_a_page_that_somebody_looks_at_starts_anything(String destination) {
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful")
                .with("Sec-Fetch-Site", "same-origin")
                .with("Sec-Fetch-Dest", destination)
                .with("Accept", "*/*"));
        assertThat(answer.status()).isEqualTo(403);
        assertThat(header(answer, "Content-Type"))
                .startsWith(destination.equals("iframe") ? "text/html" : "application/problem+json");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void without_fetch_metadata_the_referer_and_what_is_accepted_decide() {
        TestRequest image = TestRequest.get("/app/faithful").with("Accept", "image/avif,image/*,*/*;q=0.8");
        ada.send(image);
        TestRequest page = TestRequest.get("/app/faithful").with("Accept", "text/html");
        ada.send(page.with("Referer", "http://evil.example/"));
        ada.send(page.with("Referer", "http://localhost:8080.evil.example/"));
        assertThat(sessions()).isEmpty();
        ada.send(page.with("Referer", "http://localhost:8080/"));
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void head_and_overridden_methods_start_nothing() {
        ada.send(TestRequest.of("HEAD", "/app/faithful").navigation());
        ada.send(TestRequest.get("/app/faithful?_method=POST")
                .with("X-HTTP-Method-Override", "POST")
                .navigation("cross-site"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void an_app_for_others_is_as_absent_as_one_that_never_was() {
        String secret = text(ada.visit("/app/secret"));
        String never = text(ada.visit("/app/never"));
        assertThat(ada.visit("/app/secret").status()).isEqualTo(404);
        assertThat(secret.replaceAll("nonce=\"[^\"]*", "")).isEqualTo(never.replaceAll("nonce=\"[^\"]*", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/", "/app/A", "/app/faithful/a/b", "/app/faithful/%2e", "/app/../x", "/app/a;id"})
    void what_is_no_app_or_no_name_is_absent(String path) {
        assertThat(ada.send(TestRequest.get(path).navigation()).status()).isEqualTo(404);
        assertThat(sessions()).isEmpty();
    }

    @Test
    void a_full_machine_says_what_is_missing_and_when_to_come_again() {
        for (String name : List.of("a", "b", "c"))
            ada.send(TestRequest.get("/app/faithful/" + name).navigation());
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(header(answer, "Retry-After")).isEqualTo("30");
        assertThat(text(answer)).contains("all 3 places are taken");
    }

    @Test
    void who_waits_in_line_gets_an_address_that_keeps_the_place() {
        house.agent.waiting = new PlacementStage.InLine(3);
        Answer.Whole first = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(first.status()).isEqualTo(303);
        String place = header(first, "Location");
        assertThat(place).startsWith("/app/faithful?carrel-ticket=");
        Answer.Whole line = ada.send(TestRequest.get(place).navigation());
        assertThat(line.status()).isEqualTo(200);
        String ticket = place.substring(place.indexOf('=') + 1);
        assertThat(text(line))
                .contains("\"kind\":\"in-line\"")
                .contains("\"position\":3")
                .contains("\"ticketUrl\":\"/tickets/faithful/default/" + ticket + "\"")
                .contains("\"retryAfterSeconds\":2")
                .contains("\"elsewhereUrl\":null");
        assertThat(house.agent.asked).allMatch(it -> it.ticket().value().equals(ticket));
        house.agent.waiting = null;
        assertThat(ada.send(TestRequest.get(place).navigation()).status()).isEqualTo(302);
        assertThat(sessions()).hasSize(1);
    }

    /// The address of a place once said `ticket`; an app's own word of that name is none.
    @Test
    void a_place_in_line_outlives_an_upgrade() {
        house.agent.waiting = new PlacementStage.InLine(3);
        Answer.Whole line =
                ada.send(TestRequest.get("/app/faithful?ticket=00c0ffee0017").navigation());
        assertThat(text(line)).contains("/tickets/faithful/default/00c0ffee0017\"");
        ada.send(TestRequest.get("/app/faithful/second?ticket=17").navigation());
        assertThat(house.agent.asked.getLast().ticket().value()).isNotEqualTo("17");
    }

    @Test
    void who_waits_for_a_silent_machine_may_go_elsewhere() {
        house.agent.waiting = new PlacementStage.HolderSilent(List.of(new NodeName("n2")));
        String place = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        assertThat(text(ada.send(TestRequest.get(place).navigation())))
                .contains("\"kind\":\"holder-silent\"")
                .contains("n2 may be running this session")
                .contains("\"elsewhereUrl\":\"" + place + "\\u0026carrel-elsewhere=1\"");
        assertThat(ada.send(TestRequest.get(place + "&carrel-elsewhere=1").navigation())
                        .status())
                .isEqualTo(302);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_link_from_elsewhere_can_not_speak_for_who_waits() {
        house.agent.waiting = new PlacementStage.HolderSilent(List.of(new NodeName("n2")));
        String place = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        ada.send(TestRequest.get(place + "&carrel-elsewhere=1").navigation("cross-site"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void an_app_that_cannot_run_says_why() {
        Answer.Whole answer = ada.send(TestRequest.get("/app/counter").navigation());
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer)).contains("R is missing");
    }

    @Test
    void a_drained_machine_says_so() {
        house.agent.drain(true);
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer)).contains("\"kind\":\"draining\"");
    }

    @Test
    void a_start_that_failed_shows_the_cause_and_the_last_lines() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        house.agent.end(only().id(), new End.Failed("it ended with status 1", List.of("Error in <library(x)>")));
        Answer.Whole answer = ada.visit("/wait/" + only().id());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer))
                .contains("it ended with status 1")
                .contains("Error in \\u003clibrary(x)\\u003e")
                .doesNotContain("<library");
    }

    @Test
    void the_last_lines_of_a_published_app_are_shown_to_its_owners_alone() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        house.agent.end(only().id(), new End.Failed("it ended with status 1", List.of("KEY=sesame")));
        house.agent.published.put(only().app(), new LogReaders(Set.of(new UserId("ben"))));
        assertThat(text(ada.visit("/wait/" + only().id())))
                .contains("\"appOwners\":[\"ben\"]")
                .doesNotContain("sesame");
        house.agent.published.put(only().app(), new LogReaders(Set.of(new UserId("ada"))));
        assertThat(text(ada.visit("/wait/" + only().id()))).contains("sesame");
    }

    @Test
    void nobody_waits_for_somebody_elses_session() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        Visitor ben = house.visitor();
        ben.signIn("ben");
        assertThat(ben.visit("/wait/" + only().id()).status()).isEqualTo(404);
        assertThat(ben.visit("/wait/nonsense").status()).isEqualTo(404);
    }

    private String csrf() {
        return house.auth.csrf().tokenFor(ada.withCookies(TestRequest.get("/")));
    }

    private Session only() {
        return sessions().getFirst();
    }

    private List<Session> sessions() {
        return List.copyOf(house.agent.current().sessions().values());
    }
}
