package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;
import static org.carrel.gateway.support.Scripts.HEADERS;
import static org.carrel.gateway.support.Scripts.gunzip;
import static org.carrel.gateway.support.Scripts.ok;
import static org.carrel.gateway.support.Scripts.script;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.Cookie;
import com.microsoft.playwright.options.WaitUntilState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SharedScriptsTest {
    private static final int BYTES = 100_000;
    private static final String SCRIPT = script("editor", BYTES);
    private static final String DOMAIN = "sessions.localhost";
    private static final String PATH_MODE = "127.0.0.1";
    private static final String CLASSIC = "Sec-Fetch-Dest: script\r\nSec-Fetch-Mode: no-cors\r\n";
    private static final String PAGE = "<html><head><script defer src=static/a.js></script></head></html>";

    private volatile String script = SCRIPT;
    private volatile String extraHeaders = "";
    /// If set, the app redirects there. The browser then arrives without a grant, as it does after a restart.
    private volatile String ungranted = "";
    private final Backend backend = Backend.answering(this::answer);
    private final GatewayFixture stage = new GatewayFixture().withDomain(DOMAIN);
    private final RawClient client = stage.client();

    SharedScriptsTest() throws IOException {
        ProxyRules rules = ProxyRules.PLAIN.withSharedScripts("/static/");
        stage.with(ADA_SESSION, "ada", backend.endpoint(), rules, List.of());
        stage.with(BEN_SESSION, "ben", backend.endpoint(), rules, List.of());
    }

    private String answer(Backend.ReceivedRequest request) {
        if (!request.line().contains(".js")) return ok("Content-Type: text/html\r\n" + extraHeaders, PAGE);
        if (ungranted.isEmpty() || request.line().contains("?direct")) return ok(HEADERS + extraHeaders, script);
        return "HTTP/1.1 307 Temporary Redirect\r\nLocation: " + ungranted + "\r\nContent-Length: 0\r\n\r\n";
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        stage.close();
        backend.close();
    }

    @Test
    void the_address_depends_on_the_content_and_not_on_the_session() throws Exception {
        for (String mode : List.of(DOMAIN, PATH_MODE)) {
            script = SCRIPT;
            String address = location(request(mode, ADA_SESSION));
            assertThat(location(request(mode, BEN_SESSION))).isEqualTo(address);
            script = script("forged", BYTES);
            assertThat(location(request(mode, ADA_SESSION))).isNotEqualTo(address);
            assertThat(gunzip(
                            client.exchange(follow(address, mode, BEN_SESSION)).body()))
                    .isEqualTo(SCRIPT);
        }
    }

    @Test
    void a_script_goes_once_to_the_session_that_sent_it_and_other_requests_return_to_their_session() throws Exception {
        extraHeaders = "X-Private: ada\r\n";
        for (String mode : List.of(DOMAIN, PATH_MODE)) {
            String address = location(request(mode, ADA_SESSION));
            String asAda = follow(address, mode, ADA_SESSION);
            assertThat(location(follow(address, mode, BEN_SESSION)))
                    .endsWith("/s/" + BEN_SESSION + "/static/a.js?direct");
            assertThat(client.exchange(asAda.replace("Referer", "Other")).status())
                    .isEqualTo(404);
            assertThat(client.exchange(asAda.replace("Dest: script", "Dest: serviceworker"))
                            .status())
                    .isEqualTo(404);
            assertThat(client.exchange(asAda).head())
                    .contains("200 OK", "private,", "immutable")
                    .doesNotContain("X-Private");
            assertThat(client.exchange(asAda).head()).contains("?direct", "no-store");
        }
    }

    @Test
    void the_toolbars_files_need_no_grant_but_cannot_become_a_service_worker() throws Exception {
        String get = "GET /.carrel/scripts/web/1/a.js HTTP/1.1\r\nHost: carrel-scripts." + DOMAIN + "\r\n";
        assertThat(client.exchange(get + "\r\n").body()).isEqualTo("shared 1/a.js\n");
        assertThat(client.exchange(get + "Service-Worker: script\r\n\r\n").status())
                .isEqualTo(403);
    }

    @Test
    void a_script_that_the_app_has_compressed_is_shared_unchanged() throws Exception {
        extraHeaders = "Content-Encoding: gzip\r\n";
        String address = location(request(DOMAIN, ADA_SESSION));
        assertThat(client.exchange(follow(address, DOMAIN, ADA_SESSION)).body()).isEqualTo(SCRIPT);
    }

    @Test
    void the_redirect_is_cached_only_if_the_script_is() throws Exception {
        String request = request(DOMAIN, ADA_SESSION);
        assertThat(client.exchange(request).header("Cache-Control")).contains("no-store");
        extraHeaders = "Cache-Control: public, max-age=31536000\r\n";
        assertThat(client.exchange(request).header("Cache-Control")).contains("private, max-age=3600");
    }

    @Test
    void a_request_that_a_redirect_could_break_is_answered_directly() throws Exception {
        String request = request(DOMAIN, ADA_SESSION);
        assertDirect(request.replace("/static/", "/extensions/"));
        assertDirect(request.replace("a.js", "a.js?direct"));
        assertDirect(request.replace("no-cors", "cors"));
        assertDirect(request.replace("Dest: script", "Dest: worker"));
        assertDirect(request.replace(CLASSIC, ""));
        assertDirect(request.replace("Referer", "Other"));
        assertDirect(request.replace("Cookie: ", "Cookie: carrel_direct=1; "));
        assertDirect(request.replace("Cookie: ", "Cookie: __Host-carrel_frame=1; "));
        stage.proxyHeaders = Set.of("X-User");
        assertDirect(request);
        assertThat(location(request(PATH_MODE, ADA_SESSION).replace(CLASSIC, "")))
                .startsWith("/.carrel/scripts/");
    }

    @Test
    void scripts_are_shared_only_after_all_gateways_are_upgraded() throws Exception {
        stage.withPeer(TestMembers.withVersion(2, "0.10.0"));
        assertDirect(request(DOMAIN, ADA_SESSION));
        stage.withPeer(TestMembers.withVersion(2, "0.13.0"));
        assertThat(location(request(DOMAIN, ADA_SESSION))).startsWith("//carrel-scripts." + DOMAIN);
    }

    /// Uses the full browser, because the headless shell does not partition its cache by site.
    @Test
    @Tag("browser")
    @Needs(Needs.Thing.CHROMIUM)
    void a_browser_downloads_a_script_once_and_recovers_if_the_shared_address_fails() throws Exception {
        stage.withToolbar(Files.readAllBytes(Path.of("src/main/resources/web/bar.js")));
        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            Page page = browser.newPage();
            for (String mode : List.of(DOMAIN, PATH_MODE)) {
                script = script("forged", BYTES);
                visit(page, mode, ADA_SESSION, "forged");
                script = SCRIPT;
                assertThat(visit(page, mode, BEN_SESSION, "editor")).isGreaterThan(BYTES);
                assertThat(visit(page, mode, ADA_SESSION, "editor")).isLessThan(BYTES);
            }
            ungranted = "http:" + location(request(DOMAIN, ADA_SESSION)).replace("/static", "x/static");
            assertThat(visit(page, DOMAIN, ADA_SESSION, "editor")).isGreaterThan(BYTES);
            ungranted = "";
            extraHeaders = "Content-Security-Policy: script-src 'self' 'unsafe-eval'\r\n";
            assertThat(visit(page, DOMAIN, BEN_SESSION, "editor")).isGreaterThan(BYTES);
        }
    }

    /// Returns the number of bytes that the gateway has sent until the script has set the title.
    private long visit(Page page, String mode, SessionId id, String title) {
        String url = "http://" + host(mode, id) + "/s/" + id + "/";
        page.context().addCookies(List.of(new Cookie("carrel_user", owner(id)).setUrl(url)));
        long before = stage.metrics().bytesToClients();
        page.navigate(url, new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        page.waitForFunction("title => document.title === title", title);
        return stage.metrics().bytesToClients() - before;
    }

    private void assertDirect(String request) throws IOException {
        assertThat(client.exchange(request).head()).as(request).contains("200 OK", "Content-Encoding: gzip");
    }

    private String location(String request) throws IOException {
        return client.exchange(request).header("Location").orElseThrow();
    }

    private String request(String mode, SessionId id) {
        return follow("/s/" + id + "/static/a.js", mode, id)
                .replace(CLASSIC, CLASSIC + "Cookie: carrel_user=" + owner(id) + "\r\n");
    }

    /// Returns a request without cookies from a page of the session.
    private String follow(String address, String mode, SessionId id) {
        URI page = URI.create("http://" + host(mode, id) + "/s/" + id + "/");
        URI target = page.resolve(address);
        return "GET %s HTTP/1.1\r\nHost: %s\r\nReferer: %s\r\nAccept-Encoding: gzip\r\n%s\r\n"
                .formatted(target.getPath(), target.getAuthority(), page, CLASSIC);
    }

    private String host(String mode, SessionId id) {
        return (mode.equals(PATH_MODE) ? mode : id + "." + mode) + ":"
                + stage.gateway().address().getPort();
    }

    private static String owner(SessionId id) {
        return id.equals(ADA_SESSION) ? "ada" : "ben";
    }
}
