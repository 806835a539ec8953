package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.sharing.ShareCode;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests joining another user's session through a sharing link or an access request.
class JoinPagesTest {
    private static final String PORTAL = "http://localhost:8080";
    private static final Pattern CSRF = Pattern.compile("\"csrf\":\"([^\"]+)\"");
    private static final Pattern URL = Pattern.compile("\"url\":\"" + PORTAL + "/join[?]code=([^\"]+)\"");

    @TempDir
    Path directory = Path.of("/");

    private PortalPagesFixture fixture;
    private Session session;
    private String origin;
    private PortalTestBrowser ada;
    private PortalTestBrowser ben;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        session = fixture.readySession("ada");
        origin = session.id() + ".localhost:8080";
        ada = fixture.newBrowser();
        ada.signIn("ada");
        ada.visit("http://" + origin + "/");
        ben = fixture.newBrowser();
        ben.signIn("ben");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void the_toolbar_tells_the_owner_that_the_session_uses_a_former_home() {
        assertThat(text(ada.send(at("GET", "/.carrel/state").fetch()))).contains("\"usesFormerHome\":false");
        fixture.agent.hasMovedHomes = true;
        assertThat(text(ada.send(at("GET", "/.carrel/state").fetch()))).contains("\"usesFormerHome\":true");
    }

    @Test
    void a_link_to_a_published_app_is_refused_to_a_user_outside_its_audience() {
        String code = createLink("{\"role\":\"work\"}");
        Audience onlyAda = new Audience(Set.of(new UserId("ada")), Set.of());
        Launching published = Launching.ORDINARY.withPublished(new Published("guid", "r1", Map.of()));
        fixture.agent.redefine(
                FakeAgent.app(session.app().value(), "Tides", onlyAda).withLaunching(published));
        for (Answer.Whole refusal : List.of(ben.visit("/join?code=" + code), join("code=" + code))) {
            assertThat(refusal.status()).isEqualTo(410);
            assertThat(text(refusal)).contains("You do not have access to this app");
        }
    }

    @Test
    void an_owner_who_lost_access_to_the_app_gets_an_explanation() throws Exception {
        fixture.agent.redefine(
                FakeAgent.app(session.app().value(), "Tides", new Audience(Set.of(new UserId("ben")), Set.of())));
        Answer.Whole page = (Answer.Whole) fixture.pages.proxyError(
                at("GET", "/").navigation().as("ada"),
                new Destination.InSession(session.id(), "", true),
                new Verdict.Absent());
        assertThat(page.status()).isEqualTo(403);
        assertThat(text(page)).contains("You no longer have access to this app");
    }

    @Test
    void a_new_account_with_the_name_of_the_owner_or_a_participant_cannot_use_the_toolbar() {
        join("code=" + createLink("{\"role\":\"work\"}"));
        ben.visit("http://" + origin + "/");
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(200);
        fixture.agent.users.replace("ben");
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        fixture.agent.users.replace("ada");
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        assertThat(ada.visit("/wait/" + session.id()).status()).isEqualTo(404);
    }

    @Test
    void the_toolbar_of_a_removed_app_is_closed_to_a_participant_whom_the_node_refuses() {
        join("code=" + createLink("{}"));
        ben.visit("http://" + origin + "/");
        fixture.agent.removeApp(session.app());
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(200);
    }

    @Test
    void a_link_shows_the_owner_and_joins_the_session_only_after_a_click() {
        String code = createLink("{\"role\":\"work\"}");
        assertThat(text(ben.visit("/join?code=" + code))).contains("\"owner\":\"ada\"", "\"role\":\"work\"");
        assertThat(fixture.agent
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
        assertThat(fixture.audited.toString())
                .contains("SHARE_MADE", "SHARE_JOINED")
                .doesNotContain(code);
    }

    @Test
    void a_participant_cannot_share_stop_or_extend_the_session() {
        join("code=" + createLink("{}"));
        ben.visit("http://" + origin + "/");
        for (String path : new String[] {"share", "unshare", "stop", "extend"})
            assertThat(ben.send(toolbarPost(path, "{}")).status()).as(path).isEqualTo(404);
    }

    @Test
    void the_owner_can_remove_a_participant() {
        String code = createLink("{}");
        join("code=" + code);
        ben.visit("http://" + origin + "/");
        assertThat(ada.send(toolbarPost("unshare", "{\"user\":\"ben\"}")).status())
                .isEqualTo(200);
        assertThat(ben.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        Answer.Whole again = join("code=" + code);
        assertThat(again.status()).isEqualTo(410);
        assertThat(text(again)).contains("Your access to this session has ended");
    }

    @Test
    void a_revoked_link_still_redirects_an_existing_participant_to_the_session() {
        String code = createLink("{}");
        join("code=" + code);
        String id = ShareCode.parse(code).orElseThrow().digest().substring(0, 12);
        assertThat(ada.send(toolbarPost("unshare", "{\"link\":\"" + id + "\"}")).status())
                .isEqualTo(200);
        Answer.Whole again = ben.send(TestRequest.get("/join?code=" + code).navigation());
        assertThat(header(again, "Location")).startsWith("http://" + origin);
    }

    @Test
    void in_path_mode_the_link_uses_the_host_name_of_the_request() throws IOException {
        fixture.close();
        fixture = new PortalPagesFixture(directory, Optional.empty());
        String beside = "/s/" + fixture.readySession("ada").id() + "/.carrel/";
        String lab = "http://lab.example:8080";
        ada = fixture.newBrowser();
        ada.send(atLab(TestRequest.post("/sign-in")).form("user=ada&password=ada-pw&next=/"));
        Answer.Whole made = ada.send(atLab(TestRequest.post(beside + "share"))
                .with(ApiProtocol.CSRF_HEADER, "bar")
                .json("{}"));
        assertThat(text(made)).contains("\"url\":\"" + lab + "/join?code=");
        assertThat(text(ada.send(atLab(TestRequest.get(beside + "state")).fetch())))
                .contains("\"portalUrl\":\"" + lab + "/\"");
    }

    @Test
    void in_path_mode_joining_is_refused_if_the_page_could_act_as_the_participant() throws IOException {
        fixture.close();
        fixture = new PortalPagesFixture(directory, Optional.empty());
        session = fixture.readySession("ada");
        ada = fixture.newBrowser();
        ada.signIn("ada");
        ben = fixture.newBrowser();
        ben.signIn("ben");
        String beside = "/s/" + session.id() + "/.carrel/";
        assertThat(text(ada.send(TestRequest.get(beside + "state").fetch()))).contains("\"roles\":[]");
        Matcher url = URL.matcher(text(ada.send(TestRequest.post(beside + "share")
                .with("Origin", PORTAL)
                .with(ApiProtocol.CSRF_HEADER, "bar")
                .json("{}"))));
        assertThat(url.find()).isTrue();
        assertThat(text(ben.visit("/join?code=" + url.group(1)))).contains("with your permissions");
        assertThat(join("code=" + url.group(1)).status()).isEqualTo(410);
    }

    private static TestRequest atLab(TestRequest request) {
        return request.at("http", "lab.example:8080").with("Origin", "http://lab.example:8080");
    }

    @Test
    void signing_out_does_not_wait_for_an_unreachable_node() {
        join("code=" + createLink("{}"));
        fixture.agent.moveTo(session.id(), new NodeName("n2"));
        fixture.agent.putMember(TestMembers.unreachable(2, Instant.now().minusSeconds(10)));
        ben.send(TestRequest.post("/sign-out").with("Origin", PORTAL).form("csrf=" + csrf(text(ben.visit("/")))));
        assertThat(fixture.audited.toString()).contains("SIGN_OUT").doesNotContain("SHARE_ENDED");
    }

    @Test
    void signing_out_removes_the_user_from_joined_sessions() {
        join("code=" + createLink("{}"));
        ben.send(TestRequest.post("/sign-out").with("Origin", PORTAL).form("csrf=" + csrf(text(ben.visit("/")))));
        assertThat(fixture.agent
                        .current()
                        .session(session.id())
                        .orElseThrow()
                        .sharing()
                        .participants())
                .isEmpty();
    }

    @Test
    void only_an_administrator_can_request_access() {
        PortalTestBrowser admin = fixture.newBrowser();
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
        assertThat(ada.send(toolbarPost("answer", "{\"user\":\"admin\",\"yes\":true}"))
                        .status())
                .isEqualTo(200);
        assertThat(header(admin.send(TestRequest.get(page).navigation()), "Location"))
                .startsWith("http://" + origin);
    }

    @Test
    void rejects_invalid_requests_with_an_explanation() {
        assertThat(text(ada.send(toolbarPost("share", "{\"minutes\":2000}"))))
                .contains("minutes: must be from 1 to 1440");
        assertThat(ada.send(toolbarPost("answer", "{}")).status()).isEqualTo(400);
        assertThat(text(ada.send(toolbarPost("share", "{\"role\":\"king\"}")))).contains("must be `view` or `work`");
        assertThat(ben.visit("/join?code=" + session.id() + "-" + "0".repeat(32))
                        .status())
                .isEqualTo(410);
        assertThat(join("code=nonsense").status()).isEqualTo(410);
    }

    private String createLink(String wanted) {
        Answer.Whole made = ada.send(toolbarPost("share", wanted));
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

    private TestRequest toolbarPost(String verb, String body) {
        return at("POST", "/.carrel/" + verb)
                .with("Origin", "http://" + origin)
                .with(ApiProtocol.CSRF_HEADER, "bar")
                .json(body);
    }

    private TestRequest at(String method, String path) {
        TestRequest request = method.equals("POST") ? TestRequest.post(path) : TestRequest.get(path);
        return request.at("http", origin);
    }
}
