package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartPagesTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        ada = fixture.newBrowser();
        ada.signIn("ada");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_typed_url_starts_a_session_and_redirects_to_the_wait_page() {
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation("none"));
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location"))
                .isEqualTo("/wait/" + onlySession().id());
        Answer.Whole waiting = ada.visit("/wait/" + onlySession().id());
        assertThat(waiting.status()).isEqualTo(200);
        assertThat(text(waiting))
                .contains("\"eventsUrl\":\"/api/v1/sessions/" + onlySession().id() + "/events\"")
                .contains("\"usualMs\":800");
    }

    @Test
    void an_app_that_starts_quickly_skips_the_wait_page() throws Exception {
        fixture.agent.typicalStartTime = Duration.ofMillis(100);
        try (ExecutorService browser = Executors.newVirtualThreadPerTaskExecutor();
                Feed<View> views = fixture.agent.follow()) {
            Future<Answer.Whole> answer = browser.submit(
                    () -> ada.send(TestRequest.get("/app/faithful").navigation("none")));
            while (views.next(Duration.ofSeconds(10)).orElseThrow().sessions().isEmpty()) Thread.onSpinWait();
            fixture.agent.ready(onlySession().id());
            assertThat(header(answer.get(), "Location"))
                    .isEqualTo("http://" + onlySession().id() + ".localhost:8080/");
        }
    }

    @Test
    void a_jupyterhub_link_asks_before_it_opens_a_jupyter_app_that_the_user_may_start() {
        TestRequest link =
                TestRequest.get("/hub/user-redirect/git-pull?repo=a%2Fb").navigation("same-origin");
        offerJupyter("closed", new Audience(Set.of(), Set.of("others")));
        assertThat(ada.send(link).status()).isEqualTo(404);

        offerJupyter("lab", Audience.EVERYBODY);
        offerJupyter("course", Audience.EVERYBODY);
        String location = header(ada.send(link), "Location");
        assertThat(location).isEqualTo("/app/course?carrel-ask=1&carrel-to=git-pull&repo=a%2Fb");
        assertThat(text(ada.send(TestRequest.get(location).navigation("same-origin"))))
                .contains("consent.js");
        assertThat(sessions()).isEmpty();

        offerJupyter("jupyter", Audience.EVERYBODY);
        assertThat(header(ada.send(link), "Location")).startsWith("/app/jupyter?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /user-redirect/git-pull?repo=a%2Fb           | /hub/user-redirect/git-pull?repo=a%2Fb
            /user/ben/git-pull?repo=x                    | /hub/user-redirect/git-pull?repo=x
            /hub/user/ben/lab/tree/a%20$1.ipynb          | /hub/user-redirect/lab/tree/a%20$1.ipynb
            /user/ben                                    | /hub/user-redirect/
            /hub/login?next=%2Fhub%2Fuser-redirect%2Flab | /hub/user-redirect/lab
            /hub/login?next=//other.example              | /
            /hub/                                        | /
            """)
    void other_forms_of_jupyterhub_links_are_redirected(String link, String location) {
        assertThat(header(ada.send(TestRequest.get(link).navigation("cross-site")), "Location"))
                .isEqualTo(location);
    }

    @Test
    void the_waiting_page_offers_a_safe_start_only_for_an_editor() {
        offerJupyter("lab", Audience.EVERYBODY);
        ada.send(TestRequest.get("/app/lab").navigation());
        assertThat(text(ada.visit("/wait/" + onlySession().id()))).contains("\"safeUrl\":\"/app/lab?carrel-safe=1\"");
        String other = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        assertThat(text(ada.visit(other))).doesNotContain("carrel-safe");
    }

    @Test
    void a_safe_start_survives_the_consent_page_and_the_queue() {
        offerJupyter("lab", Audience.EVERYBODY);
        String link = "/app/lab?carrel-safe=1";
        assertThat(text(ada.send(TestRequest.get(link).navigation("cross-site"))))
                .contains("consent.js", link);

        fixture.agent.waiting = new PlacementStage.HolderUnresponsive(List.of(new NodeName("n2")));
        assertThat(header(ada.send(TestRequest.get(link).navigation()), "Location"))
                .endsWith("&carrel-safe=1");
        assertThat(fixture.agent.requests.getLast().selection().safe()).isTrue();
    }

    private void offerJupyter(String name, Audience audience) {
        App app = new App(
                new AppId(name),
                new KindId("jupyter"),
                name,
                "",
                Optional.empty(),
                List.of(),
                Map.of(),
                new Resources(500, 1 << 28),
                audience,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
        fixture.agent.offer(app, Optional.empty());
    }

    @Test
    void a_same_origin_link_starts_a_session() {
        ada.send(TestRequest.get("/app/faithful").navigation("same-origin"));
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void redirects_to_the_origin_of_a_ready_session() {
        Session session = fixture.readySession("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(302);
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_session_on_an_unreachable_node_can_be_restarted_elsewhere_with_one_click() {
        Session old = sessionOnUnreachableNode("ada", Duration.ofSeconds(10));
        Answer.Whole choice = ada.send(TestRequest.get("/app/faithful?x=1").navigation());
        assertThat(choice.status()).isEqualTo(200);
        assertThat(text(choice))
                .contains("\"node\":\"n2\"")
                .contains("\"elsewhereUrl\":\"/app/faithful?carrel-elsewhere=1\\u0026x=1\"")
                .contains("\"anewAt\"");
        assertThat(sessions()).hasSize(1);
        Answer.Whole started =
                ada.send(TestRequest.get("/app/faithful?carrel-elsewhere=1&x=1").navigation());
        assertThat(fixture.agent.requests.getLast().elsewhere()).isTrue();
        assertThat(header(started, "Location"))
                .startsWith("/wait/")
                .doesNotContain(old.id().value())
                .endsWith("?x=1");
    }

    @Test
    void after_a_delay_a_link_restarts_the_session_elsewhere_unless_it_is_cross_site() {
        sessionOnUnreachableNode("ada", Duration.ofMinutes(3));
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
    void a_session_page_on_an_unreachable_node_redirects_to_the_restart_offer() throws InterruptedException {
        Session old = sessionOnUnreachableNode("ada", Duration.ofSeconds(10));
        Destination.InSession place = new Destination.InSession(old.id(), "", true);
        TestRequest page = TestRequest.get("/").navigation().as("ada");
        Answer.Whole answer = (Answer.Whole) fixture.pages.proxyError(page, place, new Verdict.Unreachable("no route"));
        assertThat(header(answer, "Location")).endsWith("/app/faithful");
        Answer.Whole script = (Answer.Whole) fixture.pages.proxyError(
                TestRequest.get("/data").with("Accept", "application/json").as("ada"),
                place,
                new Verdict.Unreachable("no route"));
        assertThat(script.status()).isEqualTo(503);
    }

    @Test
    void stops_waiting_for_an_unreachable_node_that_may_have_the_session() {
        NodeName there = new NodeName("n2");
        fixture.agent.waiting = new PlacementStage.HolderUnresponsive(List.of(there));
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minusSeconds(10)));
        ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(sessions()).isEmpty();
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minusSeconds(130)));
        ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(sessions()).hasSize(1);
    }

    private Session sessionOnUnreachableNode(String user, Duration downtime) {
        Session session = fixture.readySession(user);
        fixture.agent.moveTo(session.id(), new NodeName("n2"));
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minus(downtime)));
        return session;
    }

    @Test
    void passes_the_query_string_to_the_app() {
        String link = "/app/faithful?_state_id_=3f%2F&to=report/3&carrel-on=n1";
        Answer.Whole answer = ada.send(TestRequest.get(link).navigation());
        assertThat(header(answer, "Location"))
                .isEqualTo("/wait/" + onlySession().id() + "?_state_id_=3f%2F&to=report/3");
        assertThat(text(ada.visit("/wait/" + onlySession().id() + "?bins=5"))).contains("\"landing\":\"?bins=5\"");
        fixture.agent.ready(onlySession().id());
        assertThat(header(ada.send(TestRequest.get(link).navigation()), "Location"))
                .isEqualTo("http://" + onlySession().id() + ".localhost:8080/report/3?_state_id_=3f%2F");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on=Monday&station=7", "ask=price", "ticket=17", "enter=1", "elsewhere=1", "on=n1"})
    void parameters_named_like_portal_parameters_still_reach_the_app(String query) {
        Session session = fixture.readySession("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?" + query).navigation());
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/?" + query);
    }

    @Test
    void a_link_can_select_a_node_and_an_unknown_node_name_is_ignored() {
        ada.send(TestRequest.get("/app/faithful?on=Monday").navigation());
        ada.send(TestRequest.get("/app/faithful/second?on=n1").navigation());
        assertThat(fixture.agent.requests)
                .extracting(SessionRequest::on)
                .containsExactly(Optional.empty(), Optional.of(new NodeName("n1")));
    }

    @Test
    void a_link_can_select_options_and_the_app_also_receives_them() {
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
        Answer.Whole answer =
                ada.send(TestRequest.get("/app/desk?size=large&station=7").navigation());
        assertThat(header(answer, "Location")).endsWith("?size=large&station=7");
        assertThat(fixture.agent.requests.getFirst().selection()).hasToString("size=large");
        Answer.Whole refused =
                ada.send(TestRequest.get("/app/desk/other?size=huge").navigation());
        assertThat(refused.status()).isEqualTo(400);
        assertThat(text(refused)).contains("valid options: small, large");
        assertThat(fixture.agent.requests).hasSize(1);
    }

    /// ShinyProxy behaves the same way. ShinyProxy's own URLs for pages within an app are translated.
    @Test
    void with_whole_links_the_app_also_receives_the_to_parameter() throws IOException {
        try (PortalPagesFixture whole =
                new PortalPagesFixture(directory.resolve("whole"), Optional.of("localhost"), Optional.empty(), true)) {
            PortalTestBrowser ben = whole.newBrowser();
            ben.signIn("ben");
            String below = "http://" + whole.readySession("ben").id() + ".localhost:8080/";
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
    void a_cross_site_deep_link_requires_confirmation() {
        Session session = fixture.readySession("ada");
        Answer.Whole plain = ada.send(TestRequest.get("/app/faithful").navigation("cross-site"));
        assertThat(header(plain, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
        Answer.Whole deep = ada.send(TestRequest.get("/app/faithful?delete=all").navigation("cross-site"));
        assertThat(deep.status()).isEqualTo(200);
        assertThat(text(deep)).contains("\"action\":\"/app/faithful?delete=all\"");
        // Confirmation is also required if the link first went through the sign-in page.
        Answer.Whole form = fixture.newBrowser()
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
    void ignores_a_target_path_outside_the_session(String to) {
        Session session = fixture.readySession("ada");
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?to=" + to).navigation());
        assertThat(header(answer, "Location")).isEqualTo("http://" + session.id() + ".localhost:8080/");
    }

    @Test
    void sessions_of_the_same_app_are_distinguished_by_name() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        ada.send(TestRequest.get("/app/faithful/second").navigation());
        ada.send(TestRequest.get("/app/faithful/second/").navigation());
        assertThat(sessions()).extracting(it -> it.key().name()).containsExactlyInAnyOrder("default", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site"})
    void a_link_from_another_origin_requires_confirmation(String site) {
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful?x=1").navigation(site));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer)).contains("\"appTitle\":\"Old Faithful\"").contains("\"action\":\"/app/faithful?x=1\"");
        assertThat(sessions()).isEmpty();
    }

    @Test
    void a_cross_site_link_still_requires_confirmation_after_a_sign_in() {
        PortalTestBrowser stranger = fixture.newBrowser();
        Answer.Whole first = stranger.send(TestRequest.get("/app/faithful").navigation("cross-site"));
        String signIn = header(first, "Location");
        Answer.Whole form = stranger.send(TestRequest.get(signIn).navigation("cross-site"));
        assertThat(text(form)).contains("\"next\":\"/app/faithful?carrel-ask=1\"");
        stranger.signIn("ben", "ben-pw", "/app/faithful?carrel-ask=1");
        stranger.send(TestRequest.get("/app/faithful?carrel-ask=1").navigation("same-origin"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void submitting_the_consent_form_starts_a_session() {
        String csrf = csrf();
        Answer.Whole answer = ada.send(TestRequest.post("/app/faithful")
                .with("Origin", "http://localhost:8080")
                .form("csrf=" + PortalLinks.encoded(csrf)));
        assertThat(answer.status()).isEqualTo(303);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_form_from_another_user_or_origin_starts_nothing() {
        String csrf = csrf();
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        String form = "csrf=" + PortalLinks.encoded(csrf);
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
    void only_a_top_level_navigation_starts_a_session(String destination) {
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
    void uses_the_referer_and_accept_headers_if_fetch_metadata_is_missing() {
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
    void a_restricted_app_is_indistinguishable_from_an_unknown_app() {
        String secret = text(ada.visit("/app/secret"));
        String never = text(ada.visit("/app/never"));
        assertThat(ada.visit("/app/secret").status()).isEqualTo(404);
        assertThat(secret.replaceAll("nonce=\"[^\"]*", "")).isEqualTo(never.replaceAll("nonce=\"[^\"]*", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/", "/app/A", "/app/faithful/a/b", "/app/faithful/%2e", "/app/../x", "/app/a;id"})
    void an_invalid_app_or_session_name_returns_404(String path) {
        assertThat(ada.send(TestRequest.get(path).navigation()).status()).isEqualTo(404);
        assertThat(sessions()).isEmpty();
    }

    @Test
    void a_full_node_reports_the_shortage_and_when_to_retry() {
        for (String name : List.of("a", "b", "c"))
            ada.send(TestRequest.get("/app/faithful/" + name).navigation());
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(header(answer, "Retry-After")).isEqualTo("30");
        assertThat(text(answer)).contains("all 3 places are taken");
    }

    @Test
    void a_queued_user_gets_a_url_that_keeps_the_queue_position() {
        fixture.agent.waiting = new PlacementStage.Queued(3);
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
                .contains("\"actions\":[]");
        assertThat(fixture.agent.requests).allMatch(it -> it.ticket().value().equals(ticket));
        fixture.agent.waiting = null;
        assertThat(ada.send(TestRequest.get(place).navigation()).status()).isEqualTo(302);
        assertThat(sessions()).hasSize(1);
    }

    /// Earlier versions named the queue parameter `ticket`. An app's own parameter with that name must not be taken
    /// for a ticket.
    @Test
    void a_queue_position_survives_an_upgrade() {
        fixture.agent.waiting = new PlacementStage.Queued(3);
        Answer.Whole line =
                ada.send(TestRequest.get("/app/faithful?ticket=00c0ffee0017").navigation());
        assertThat(text(line)).contains("/tickets/faithful/default/00c0ffee0017\"");
        ada.send(TestRequest.get("/app/faithful/second?ticket=17").navigation());
        assertThat(fixture.agent.requests.getLast().ticket().value()).isNotEqualTo("17");
    }

    @Test
    void the_waiting_page_starts_with_the_progress_of_a_move() {
        fixture.agent.waiting = new PlacementStage.MovingHome(40);
        String place = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        assertThat(text(ada.send(TestRequest.get(place).navigation())))
                .contains("\"kind\":\"moving-home\"", "\"percent\":40");
    }

    @Test
    void a_user_waiting_for_an_unreachable_node_can_start_on_another_node() {
        fixture.agent.waiting = new PlacementStage.HolderUnresponsive(List.of(new NodeName("n2")));
        String place = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        assertThat(text(ada.send(TestRequest.get(place).navigation())))
                .contains("\"kind\":\"holder-silent\"")
                .contains("n2 may be running this session")
                .contains("\"actions\":[\"elsewhere\"]")
                .contains("\"elsewhereUrl\":\"" + place + "\\u0026carrel-elsewhere=1\"");
        assertThat(ada.send(TestRequest.get(place + "&carrel-elsewhere=1").navigation())
                        .status())
                .isEqualTo(302);
        assertThat(sessions()).hasSize(1);
    }

    @Test
    void a_cross_site_link_cannot_choose_another_node_for_a_waiting_user() {
        fixture.agent.waiting = new PlacementStage.HolderUnresponsive(List.of(new NodeName("n2")));
        String place = header(ada.send(TestRequest.get("/app/faithful").navigation()), "Location");
        ada.send(TestRequest.get(place + "&carrel-elsewhere=1").navigation("cross-site"));
        assertThat(sessions()).isEmpty();
    }

    @Test
    void an_app_that_cannot_run_shows_the_reason() {
        Answer.Whole answer = ada.send(TestRequest.get("/app/counter").navigation());
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer)).contains("R is missing");
    }

    @Test
    void a_draining_node_returns_503_with_an_explanation() {
        fixture.agent.drain(true);
        Answer.Whole answer = ada.send(TestRequest.get("/app/faithful").navigation());
        assertThat(answer.status()).isEqualTo(503);
        assertThat(text(answer)).contains("\"kind\":\"draining\"");
    }

    @Test
    void a_failed_start_shows_the_cause_and_the_last_log_lines() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        fixture.agent.end(
                onlySession().id(),
                new End.Failed(Message.plain("it ended with status 1"), List.of("Error in <library(x)>")));
        Answer.Whole answer = ada.visit("/wait/" + onlySession().id());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer))
                .contains("it ended with status 1")
                .contains("Error in \\u003clibrary(x)\\u003e")
                .doesNotContain("<library");
    }

    @Test
    void only_the_owners_of_a_published_app_see_its_last_log_lines() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        fixture.agent.end(
                onlySession().id(), new End.Failed(Message.plain("it ended with status 1"), List.of("KEY=sesame")));
        fixture.agent.published.put(onlySession().app(), new LogReaders(Set.of(new UserId("ben"))));
        assertThat(text(ada.visit("/wait/" + onlySession().id())))
                .contains("\"appOwners\":[\"ben\"]")
                .doesNotContain("sesame");
        fixture.agent.published.put(onlySession().app(), new LogReaders(Set.of(new UserId("ada"))));
        assertThat(text(ada.visit("/wait/" + onlySession().id()))).contains("sesame");
    }

    @Test
    void the_wait_page_of_another_users_session_returns_404() {
        ada.send(TestRequest.get("/app/faithful").navigation());
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        assertThat(ben.visit("/wait/" + onlySession().id()).status()).isEqualTo(404);
        assertThat(ben.visit("/wait/nonsense").status()).isEqualTo(404);
    }

    private String csrf() {
        return fixture.auth.csrf().tokenFor(ada.withCookies(TestRequest.get("/")));
    }

    private Session onlySession() {
        return sessions().getFirst();
    }

    private List<Session> sessions() {
        return List.copyOf(fixture.agent.current().sessions().values());
    }
}
