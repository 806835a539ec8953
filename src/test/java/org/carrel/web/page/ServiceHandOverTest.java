package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.base.http.Answer;
import org.carrel.domain.session.Session;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the handover from the portal to a service's own host by following redirects as a browser does. The service is
/// open to all signed-in users.
class ServiceHandOverTest {
    private static final String HOST = "www.example.org";

    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        fixture.readyReplica();
        ada = fixture.newBrowser();
        ada.signIn("ada");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_signed_in_user_is_redirected_through_the_portal_and_back_to_the_service() {
        Answer.Whole answer = ada.visit("http://" + HOST + ":8080/plots?a=1");
        assertThat(text(answer)).isEqualTo(PortalPagesFixture.FORWARDED + " for ada");
        assertThat(ada.requestedUrls)
                .endsWith(
                        "http://" + HOST + ":8080/plots",
                        "http://localhost:8080/handover",
                        "http://" + HOST + ":8080/.carrel/enter",
                        "http://" + HOST + ":8080/plots");
        assertThat(ada.cookies(HOST)).containsOnlyKeys("carrel_session");
        assertThat(fixture.audited).anyMatch(entry -> entry.toString().contains("service=site"));
    }

    @Test
    void a_signed_out_user_gets_a_sign_in_form_that_may_redirect_to_the_service() {
        Answer.Whole answer = fixture.newBrowser().visit("http://" + HOST + ":8080/");
        assertThat(text(answer)).contains("\"next\":\"/handover?service=site");
        assertThat(header(answer, "Content-Security-Policy"))
                .contains(
                        "form-action 'self' http://example.org:8080 http://www.example.org:8080 http://*.localhost:8080;");
    }

    @Test
    void fetch_requests_get_401_instead_of_a_redirect() {
        assertThat(ada.send(at(HOST, "/data").fetch()).status()).isEqualTo(401);
    }

    @Test
    void a_service_cookie_is_valid_only_for_its_own_host() {
        ada.visit("http://" + HOST + ":8080/");
        String cookie = ada.cookies(HOST).get("carrel_session");
        TestRequest otherHost = at("example.org", "/").with("Cookie", "carrel_session=" + cookie);
        assertThat(fixture.send(otherHost.fetch()).status()).isEqualTo(401);
        String adas = fixture.readySession("ada").id() + ".localhost";
        TestRequest session = at(adas, "/").with("Cookie", "carrel_session=" + cookie);
        assertThat(fixture.send(session.fetch()).status()).isEqualTo(401);
        TestRequest portal = at("localhost", "/").with("Cookie", "carrel_portal=" + cookie);
        assertThat(fixture.send(portal.navigation()).status()).isEqualTo(302);
    }

    @Test
    void portal_and_session_cookies_are_not_valid_for_a_service() {
        String portal = ada.cookies("localhost").get("carrel_portal");
        for (String name : new String[] {"carrel_portal", "carrel_session"})
            assertThat(fixture.send(at(HOST, "/")
                                    .with("Cookie", name + "=" + portal)
                                    .fetch())
                            .status())
                    .isEqualTo(401);
        Session session = fixture.readySession("ada");
        ada.visit("http://" + session.id() + ".localhost:8080/");
        String adas = ada.cookies(session.id() + ".localhost").get("carrel_session");
        assertThat(fixture.send(at(HOST, "/")
                                .with("Cookie", "carrel_session=" + adas)
                                .fetch())
                        .status())
                .isEqualTo(401);
    }

    @Test
    void the_portal_hands_over_only_to_configured_hosts() {
        String challenge =
                header(ada.send(at(HOST, "/").navigation()), "Location").replaceAll(".*(&challenge=[^&]+).*", "$1");
        for (String to : new String[] {
            "service=site&host=evil.example",
            "service=other&host=" + HOST,
            "service=site&host=",
            "service=site",
            "service=site&host=localhost",
            "service=site&host=WWW.example.org",
            "service=site&host=" + HOST + "%2Fx"
        }) {
            Answer.Whole answer = ada.send(
                    at("localhost", "/handover?" + to + challenge + "&next=/").navigation());
            assertThat(answer.status()).as(to).isEqualTo(404);
        }
        Answer.Whole right =
                ada.send(at("localhost", "/handover?service=site&host=" + HOST + challenge + "&next=//evil.example/")
                        .navigation());
        assertThat(header(right, "Location"))
                .startsWith("http://" + HOST + ":8080/.carrel/enter?copy=")
                .endsWith("&next=" + PortalLinks.encoded("/"));
    }

    @Test
    void a_code_is_valid_only_once_and_in_one_browser() {
        URI enter = obtainEnterUrl();
        PortalTestBrowser thief = fixture.newBrowser();
        thief.send(at(HOST, "/").navigation());
        assertThat(thief.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .isEqualTo(400);
        assertThat(thief.cookies(HOST)).doesNotContainKey("carrel_session");
        assertThat(ada.send(PortalTestBrowser.requestFor(enter).navigation()).status())
                .isEqualTo(400);
        assertThat(ada.send(PortalTestBrowser.requestFor(
                                        URI.create(enter.toString().replaceAll("copy=[^&]+&", "")))
                                .navigation())
                        .status())
                .isEqualTo(400);
    }

    @Test
    void a_code_for_a_session_is_not_valid_on_a_service_host() {
        Session session = fixture.readySession("ada");
        String origin = session.id() + ".localhost";
        URI portal = URI.create(header(ada.send(at(origin, "/").navigation()), "Location"));
        URI enter =
                URI.create(header(ada.send(PortalTestBrowser.requestFor(portal).navigation("cross-site")), "Location"));
        Map<String, String> jar = ada.cookies(HOST);
        jar.clear();
        String code = enter.getQuery().replaceAll(".*code=([^&]+).*", "$1");
        String there = "/.carrel/enter?copy=" + fixture.readyReplica().id() + "&code=" + code;
        assertThat(ada.send(at(HOST, there).navigation()).status()).isEqualTo(400);
    }

    @Test
    void signing_out_of_the_portal_invalidates_the_service_cookie() throws IOException {
        ada.visit("http://" + HOST + ":8080/");
        fixture.auth.signOut(ada.withCookies(TestRequest.get("/")));
        assertThat(ada.send(at(HOST, "/").fetch()).status()).isEqualTo(401);
    }

    @Test
    void a_service_host_serves_static_files_but_no_toolbar_routes() {
        assertThat(ada.send(at(HOST, "/.carrel/web/favicon.svg").fetch()).status())
                .isEqualTo(200);
        for (String path : new String[] {"/.carrel/state", "/.carrel/events", "/.carrel/stop", "/.carrel/"})
            assertThat(ada.send(at(HOST, path).fetch()).status()).isEqualTo(404);
        assertThat(ada.send(TestRequest.of("POST", "/.carrel/stop").at("http", HOST + ":8080"))
                        .status())
                .isEqualTo(404);
    }

    private static TestRequest at(String host, String target) {
        return TestRequest.get(target).at("http", host + ":8080");
    }

    private URI obtainEnterUrl() {
        URI portal = URI.create(header(ada.send(at(HOST, "/").navigation()), "Location"));
        return URI.create(header(ada.send(PortalTestBrowser.requestFor(portal).navigation("cross-site")), "Location"));
    }
}
