package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.sharing.ShareCode;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Into somebody else's session: by a link, and by asking.
class JoinPagesTest {
    private static final String PORTAL = "http://localhost:8080";
    private static final Pattern CSRF = Pattern.compile("\"csrf\":\"([^\"]+)\"");
    private static final Pattern URL = Pattern.compile("\"url\":\"" + PORTAL + "/join[?]code=([^\"]+)\"");

    @TempDir
    Path directory = Path.of("/");

    private PageHouse house;
    private Session session;
    private String origin;
    private Visitor ada;
    private Visitor ben;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        session = house.ready("ada");
        origin = session.id() + ".localhost:8080";
        ada = house.visitor();
        ada.signIn("ada");
        ada.visit("http://" + origin + "/");
        ben = house.visitor();
        ben.signIn("ben");
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void a_link_to_a_published_app_is_refused_to_a_user_outside_its_audience() {
        String code = link("{\"role\":\"work\"}");
        Audience onlyAda = new Audience(Set.of(new UserId("ada")), Set.of());
        Launching published = Launching.ORDINARY.of(new Published("guid", "r1", Map.of()));
        house.agent.redefine(
                FakeAgent.app(session.app().value(), "Tides", onlyAda).launched(published));
        for (Answer.Whole refusal : List.of(ben.visit("/join?code=" + code), join("code=" + code))) {
            assertThat(refusal.status()).isEqualTo(410);
            assertThat(text(refusal)).contains("You do not have access to this app");
        }
    }

    @Test
    void an_owner_who_lost_the_app_is_told_so() throws Exception {
        house.agent.redefine(
                FakeAgent.app(session.app().value(), "Tides", new Audience(Set.of(new UserId("ben")), Set.of())));
        Answer.Whole page = (Answer.Whole) house.pages.instead(
                at("GET", "/").navigation().as("ada"),
                new Destination.InSession(session.id(), "", true),
                new Verdict.Absent());
        assertThat(page.status()).isEqualTo(403);
        assertThat(text(page)).contains("You no longer have access to this app");
    }

    @Test
    void a_namesake_of_the_owner_or_of_a_guest_gets_nothing_from_the_toolbar() {
        join("code=" + link("{\"role\":\"work\"}"));
        ben.visit("http://" + origin + "/");
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(200);
        house.agent.users.replace("ben");
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        house.agent.users.replace("ada");
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        assertThat(ada.visit("/wait/" + session.id()).status()).isEqualTo(404);
    }

    @Test
    void who_has_the_link_comes_in_by_a_click_and_learns_whose_session_it_is() {
        String code = link("{\"role\":\"work\"}");
        assertThat(text(ben.visit("/join?code=" + code))).contains("\"owner\":\"ada\"", "\"role\":\"work\"");
        assertThat(house.agent
                        .current()
                        .session(session.id())
                        .orElseThrow()
                        .sharing()
                        .participants())
                .as("a look at the link changes nothing")
                .isEmpty();
        Answer.Whole in = join("code=" + code);
        assertThat(header(in, "Location")).startsWith("http://" + origin);
        ben.visit("http://" + origin + "/");
        assertThat(text(ben.send(at("GET", "/.carrel/state").fetch())))
                .contains("\"user\":\"ben\"", "\"owner\":\"ada\"", "\"role\":\"work\"")
                .contains("\"sharing\":null");
        assertThat(text(ada.send(at("GET", "/.carrel/state").fetch())))
                .contains("\"participants\":[{\"user\":\"ben\"", "\"roles\":[\"work\"]");
        assertThat(house.audited.toString())
                .contains("SHARE_MADE", "SHARE_JOINED")
                .doesNotContain(code);
    }

    @Test
    void a_participant_invites_nobody_and_ends_nothing() {
        join("code=" + link("{}"));
        ben.visit("http://" + origin + "/");
        for (String path : new String[] {"share", "unshare", "stop", "extend"})
            assertThat(ben.send(asked(path, "{}")).status()).as(path).isEqualTo(404);
    }

    @Test
    void the_owner_sends_somebody_away() {
        String code = link("{}");
        join("code=" + code);
        ben.visit("http://" + origin + "/");
        assertThat(ada.send(asked("unshare", "{\"user\":\"ben\"}")).status()).isEqualTo(200);
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        Answer.Whole again = join("code=" + code);
        assertThat(again.status()).isEqualTo(410);
        assertThat(text(again)).contains("Your access to this session has ended");
    }

    @Test
    void who_came_by_a_link_that_has_ended_finds_back_by_it() {
        String code = link("{}");
        join("code=" + code);
        String id = ShareCode.read(code).orElseThrow().digest().substring(0, 12);
        assertThat(ada.send(asked("unshare", "{\"link\":\"" + id + "\"}")).status())
                .isEqualTo(200);
        Answer.Whole again = ben.send(TestRequest.get("/join?code=" + code).navigation());
        assertThat(header(again, "Location")).startsWith("http://" + origin);
    }

    @Test
    void in_path_mode_the_link_has_the_name_by_which_the_portal_is_used() throws IOException {
        house.close();
        house = new PageHouse(directory, Optional.empty());
        String beside = "/s/" + house.ready("ada").id() + "/.carrel/";
        String lab = "http://lab.example:8080";
        ada = house.visitor();
        ada.send(atLab(TestRequest.post("/sign-in")).form("user=ada&password=ada-pw&next=/"));
        Answer.Whole made = ada.send(atLab(TestRequest.post(beside + "share"))
                .with(ApiWords.CSRF_HEADER, "bar")
                .json("{}"));
        assertThat(text(made)).contains("\"url\":\"" + lab + "/join?code=");
        assertThat(text(ada.send(atLab(TestRequest.get(beside + "state")).fetch())))
                .contains("\"portalUrl\":\"" + lab + "/\"");
    }

    @Test
    void in_path_mode_nobody_opens_pages_that_could_act_for_them_in_the_portal() throws IOException {
        house.close();
        house = new PageHouse(directory, Optional.empty());
        session = house.ready("ada");
        ada = house.visitor();
        ada.signIn("ada");
        ben = house.visitor();
        ben.signIn("ben");
        String beside = "/s/" + session.id() + "/.carrel/";
        assertThat(text(ada.send(TestRequest.get(beside + "state").fetch()))).contains("\"roles\":[]");
        Matcher url = URL.matcher(text(ada.send(TestRequest.post(beside + "share")
                .with("Origin", PORTAL)
                .with(ApiWords.CSRF_HEADER, "bar")
                .json("{}"))));
        assertThat(url.find()).isTrue();
        assertThat(text(ben.visit("/join?code=" + url.group(1)))).contains("with your permissions");
        assertThat(join("code=" + url.group(1)).status()).isEqualTo(410);
    }

    private static TestRequest atLab(TestRequest request) {
        return request.at("http", "lab.example:8080").with("Origin", "http://lab.example:8080");
    }

    @Test
    void signing_out_waits_for_no_silent_machine() {
        join("code=" + link("{}"));
        house.agent.runsAt(session.id(), new NodeName("n2"));
        house.agent.sees(Members.silent(2, Instant.now().minusSeconds(10)));
        ben.send(TestRequest.post("/sign-out").with("Origin", PORTAL).form("csrf=" + csrf(text(ben.visit("/")))));
        assertThat(house.audited.toString()).contains("SIGN_OUT").doesNotContain("SHARE_ENDED");
    }

    @Test
    void who_signs_out_leaves() {
        join("code=" + link("{}"));
        ben.send(TestRequest.post("/sign-out").with("Origin", PORTAL).form("csrf=" + csrf(text(ben.visit("/")))));
        assertThat(house.agent
                        .current()
                        .session(session.id())
                        .orElseThrow()
                        .sharing()
                        .participants())
                .isEmpty();
    }

    @Test
    void an_administrator_asks_and_others_cant() {
        Visitor admin = house.visitor();
        admin.signIn("admin");
        String page = "/join?session=" + session.id();
        assertThat(ben.visit(page).status()).isEqualTo(403);
        assertThat(join("session=" + session.id()).status()).isEqualTo(410);
        String csrf = csrf(text(admin.visit(page)));
        Answer.Whole asked = admin.send(TestRequest.post("/join")
                .with("Origin", PORTAL)
                .form("csrf=" + csrf + "&role=work&session=" + session.id()));
        assertThat(header(asked, "Location")).isEqualTo(page);
        assertThat(text(admin.visit(page))).contains("\"asked\":true");
        assertThat(ada.send(asked("answer", "{\"user\":\"admin\",\"yes\":true}"))
                        .status())
                .isEqualTo(200);
        assertThat(header(admin.send(TestRequest.get(page).navigation()), "Location"))
                .startsWith("http://" + origin);
    }

    @Test
    void what_cant_be_is_said() {
        assertThat(text(ada.send(asked("share", "{\"minutes\":2000}")))).contains("minutes: must be from 1 to 1440");
        assertThat(ada.send(asked("answer", "{}")).status()).isEqualTo(400);
        assertThat(text(ada.send(asked("share", "{\"role\":\"king\"}")))).contains("must be `view` or `work`");
        assertThat(ben.visit("/join?code=" + session.id() + "-" + "0".repeat(32))
                        .status())
                .isEqualTo(410);
        assertThat(join("code=nonsense").status()).isEqualTo(410);
    }

    private String link(String wanted) {
        Answer.Whole made = ada.send(asked("share", wanted));
        assertThat(made.status()).as(text(made)).isEqualTo(201);
        Matcher url = URL.matcher(text(made));
        assertThat(url.find()).as(text(made)).isTrue();
        return url.group(1);
    }

    private Answer.Whole join(String form) {
        return ben.send(TestRequest.post("/join")
                .with("Origin", PORTAL)
                .form("csrf=" + csrf(text(ben.visit("/"))) + "&" + form));
    }

    private static String csrf(String page) {
        Matcher found = CSRF.matcher(page);
        assertThat(found.find()).as(page).isTrue();
        return found.group(1);
    }

    private TestRequest asked(String verb, String body) {
        return at("POST", "/.carrel/" + verb)
                .with("Origin", "http://" + origin)
                .with(ApiWords.CSRF_HEADER, "bar")
                .json(body);
    }

    private TestRequest at(String method, String path) {
        TestRequest request = method.equals("POST") ? TestRequest.post(path) : TestRequest.get(path);
        return request.at("http", origin);
    }
}
