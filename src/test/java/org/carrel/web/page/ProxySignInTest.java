package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sign-in through an authenticating reverse proxy.
class ProxySignInTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser browser;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        browser = fixture.newBrowser();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_user_authenticated_by_the_proxy_reaches_the_requested_page_without_a_form() {
        browser.proxyUser = "ada";
        assertThat(text(browser.visit("/"))).contains("\"user\":\"ada\"");
        assertThat(browser.requestedUrls)
                .containsExactly("http://localhost:8080/", "http://localhost:8080/sign-in", "http://localhost:8080/");
    }

    @Test
    void shows_the_sign_in_form_if_the_proxy_sends_no_user() {
        assertThat(browser.visit("/").status()).isEqualTo(200);
        assertThat(text(browser.visit("/"))).contains("\"next\":\"/\"").doesNotContain("Lab account");
    }

    @Test
    void the_cookie_is_valid_only_while_the_proxy_sends_the_same_user() {
        browser.proxyUser = "ada";
        browser.visit("/");
        TestRequest kept = browser.withCookies(TestRequest.get("/").navigation());
        assertThat(fixture.send(kept).status()).as("without a name").isEqualTo(302);
        assertThat(fixture.send(kept.with(PortalPagesFixture.PROXY_USER, "ben")).status())
                .isEqualTo(302);
        assertThat(fixture.send(kept.with(PortalPagesFixture.PROXY_USER, "ada")).status())
                .isEqualTo(200);
        browser.proxyUser = "ben";
        assertThat(text(browser.visit("/"))).contains("\"user\":\"ben\"");
        assertThat(fixture.send(kept.with(PortalPagesFixture.PROXY_USER, "ada")).status())
                .as("the sign-in of the user before has ended")
                .isEqualTo(302);
    }

    @Test
    void shows_an_error_if_the_proxy_sends_the_user_only_on_the_sign_in_path() {
        browser.proxyUser = "ada";
        browser.proxyUserPath = "/sign-in";
        Answer.Whole answer = browser.visit("/usage?from=1");
        assertThat(answer.status()).isEqualTo(500);
        assertThat(text(answer)).contains("but not on requests to /usage", "proxy_set_header X-Remote-User");
        browser.proxyUserPath = "";
        assertThat(text(browser.visit("/"))).as("once it is mended").contains("\"user\":\"ada\"");
    }

    @Test
    void shows_the_sign_in_form_after_a_sign_out_at_the_proxy() {
        browser.proxyUser = "ada";
        browser.visit("/");
        browser.proxyUser = "";
        assertThat(browser.visit("/").status()).isEqualTo(200);
        assertThat(browser.requestedUrls).endsWith("http://localhost:8080/sign-in");
    }

    @Test
    void a_password_sign_in_takes_precedence_over_the_proxy_user() {
        browser.proxyUser = "ada";
        browser.signIn("admin");
        assertThat(text(browser.visit("/"))).contains("\"user\":\"admin\"");
    }

    @Test
    void a_user_who_signs_out_is_not_signed_in_again_automatically() {
        browser.proxyUser = "ada";
        browser.visit("/");
        assertThat(signOut().status()).isEqualTo(204);
        assertThat(text(browser.visit("/sign-in?out")))
                .contains("{\"title\":\"Lab account\",\"url\":\"/sign-in?next=%2F\"}");
        assertThat(text(browser.visit("/sign-in?next=%2F"))).contains("\"user\":\"ada\"");
    }

    @Test
    void signing_out_redirects_to_the_proxys_sign_out_url_if_configured() {
        fixture.proxySignOut = Optional.of(URI.create("/mellon/logout?ReturnTo=/"));
        browser.proxyUser = "ada";
        browser.visit("/");
        assertThat(text(signOut())).contains("/mellon/logout?ReturnTo=/");
    }

    private Answer.Whole signOut() {
        String csrf = text(browser.visit("/")).replaceFirst("(?s).*\"csrf\":\"([^\"]+)\".*", "$1");
        return browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiProtocol.CSRF_HEADER, csrf)
                .json("{}"));
    }

    @Test
    void a_rejected_user_sees_the_reason() {
        browser.proxyUser = "stranger";
        Answer.Whole answer = browser.visit("/");
        assertThat(answer.status()).isEqualTo(403);
        assertThat(text(answer)).contains("Ask for an account.");
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void a_session_origin_accepts_a_missing_proxy_user_but_not_a_different_one() {
        browser.proxyUser = "ada";
        String id = fixture.readySession("ada").id().value();
        String address = "http://" + id + ".localhost:8080/";
        assertThat(text(browser.visit(address))).isEqualTo(PortalPagesFixture.FORWARDED);
        browser.proxyUser = "";
        assertThat(text(browser.visit(address))).isEqualTo(PortalPagesFixture.FORWARDED);
        browser.proxyUser = "ben";
        assertThat(text(browser.visit(address))).isNotEqualTo(PortalPagesFixture.FORWARDED);
    }

    @Test
    void changed_groups_apply_at_the_next_page_load() {
        browser.proxyUser = "ada";
        browser.visit("/");
        String cookie = browser.cookies("localhost").get("carrel_portal");
        browser.visit("/");
        assertThat(browser.cookies("localhost")).containsEntry("carrel_portal", cookie);
        fixture.proxyGroups = Set.of("staff");
        assertThat(browser.visit("/").status()).isEqualTo(200);
        assertThat(browser.cookies("localhost").get("carrel_portal")).isNotEqualTo(cookie);
    }
}
