package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.FORWARDED;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.route.ContentHost;
import org.carrel.domain.session.Session;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how long an editor stays signed in, in each of the ways in which sessions are served (ADR 151).
class EditorSignInTest {
    private static final Duration BREAK = Duration.ofHours(7);

    enum Mode {
        WILDCARD,
        CONTENT_HOST,
        PATH
    }

    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser browser;
    private URI editor;

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void input_keeps_an_editor_signed_in_for_the_seven_days_of_the_sign_in(Mode mode) throws IOException {
        open(mode, "");
        for (int i = 0; i < 23; i++) assertThat(typeAfterBreak().status()).isEqualTo(204);
        assertThat(text(fetch(""))).isEqualTo(FORWARDED);
        assertThat(typeAfterBreak().status()).isEqualTo(401);
    }

    @Test
    void nothing_is_renewed_while_an_older_gateway_could_miss_the_sign_out() throws IOException {
        open(Mode.WILDCARD, "");
        fixture.agent.putMember(TestMembers.withVersion(2, "0.17.0"));
        assertThat(typeAfterBreak().status()).isEqualTo(204);
        assertThat(typeAfterBreak().status()).isEqualTo(401);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void an_unattended_editor_is_signed_out(Mode mode) throws IOException {
        open(mode, "");
        fixture.clock.advance(BREAK);
        assertThat(fetch(".carrel/state").status()).isEqualTo(200);
        assertThat(typeAfterBreak().status()).isEqualTo(401);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void the_next_users_sign_in_ends_an_editor_that_has_outlasted_the_portal_cookie(Mode mode) throws IOException {
        outlastPortalCookie(mode);
        TestRequest kept =
                browser.withCookies(PortalTestBrowser.requestFor(editor).fetch());
        browser.signIn("ben");
        assertThat(fixture.send(kept).status()).isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ada"})
    void a_returning_user_continues_the_sign_in_and_can_end_it(String proxyUser) throws IOException {
        open(Mode.WILDCARD, proxyUser);
        typeAfterBreak();
        typeAfterBreak();
        if (proxyUser.isEmpty()) browser.signIn("ada");
        assertThat(text(browser.visit("/"))).contains("\"user\":\"ada\"");
        assertThat(fixture.auth.revocations().records().signOuts().all()).isEmpty();
        assertThat(text(fetch(""))).isEqualTo(FORWARDED);
        fixture.auth.signOut(browser.withCookies(TestRequest.get("/")));
        assertThat(fetch("").status()).isEqualTo(401);
    }

    @Test
    void a_sign_out_ends_an_editor_even_if_the_portal_cookie_is_older_than_the_cutoff() throws IOException {
        outlastPortalCookie(Mode.WILDCARD);
        fixture.auth.revocations().refuseBefore(fixture.clock.instant().minus(BREAK));
        assertThat(text(fetch(""))).isEqualTo(FORWARDED);
        fixture.auth.signOut(browser.withCookies(TestRequest.get("/")));
        assertThat(fetch("").status()).isEqualTo(401);
    }

    @Test
    void the_sign_out_page_asks_first_even_if_the_portal_cookie_has_expired() throws IOException {
        outlastPortalCookie(Mode.WILDCARD);
        assertThat(text(browser.visit("/sign-out"))).contains("signout.js");
        assertThat(text(fetch(""))).isEqualTo(FORWARDED);
        browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .form("csrf="));
        assertThat(fetch("").status()).isEqualTo(401);
    }

    @Test
    void a_sign_out_with_an_expired_portal_cookie_is_audited() throws IOException {
        outlastPortalCookie(Mode.WILDCARD);
        browser.send(TestRequest.post("/sign-out").with("Origin", "http://localhost:8080"));
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word() + " " + entry.who())
                .contains("sign-out ada");
    }

    @Test
    void another_origin_cannot_sign_out_with_an_expired_portal_cookie() throws IOException {
        outlastPortalCookie(Mode.WILDCARD);
        TestRequest foreign = TestRequest.post("/sign-out").with("Origin", "http://other.localhost:8080");
        assertThat(browser.send(foreign.form("csrf=")).status()).isEqualTo(403);
        assertThat(text(fetch(""))).isEqualTo(FORWARDED);
    }

    @Test
    void the_sign_out_button_ends_an_editor_that_has_outlasted_the_portal_cookie() throws IOException {
        outlastPortalCookie(Mode.WILDCARD);
        browser.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiProtocol.CSRF_HEADER, "outdated"));
        assertThat(fetch("").status()).isEqualTo(401);
    }

    @Test
    void a_sign_in_through_a_proxy_is_renewed_only_if_the_proxy_confirms_the_user() throws IOException {
        open(Mode.WILDCARD, "ada");
        browser.proxyUser = "";
        assertThat(header(typeAfterBreak(), "Set-Cookie")).isEmpty();
        browser.proxyUser = "ada";
        assertThat(header(type(), "Set-Cookie")).startsWith("carrel_session=");
    }

    private void open(Mode mode, String proxyUser) throws IOException {
        fixture = new PortalPagesFixture(directory, Optional.of("localhost").filter(_ -> mode == Mode.WILDCARD));
        fixture.admission = _ -> new Verdict.Open(new Endpoint.Tcp(1), ProxyRules.PLAIN, List.of(), new AnyLease());
        Session session = fixture.readySession("ada");
        editor = URI.create(
                switch (mode) {
                    case WILDCARD -> "http://" + session.id() + ".localhost:8080/";
                    case CONTENT_HOST -> "http://editors.localhost:8080/s/" + session.id() + "/";
                    case PATH -> "http://localhost:8080/s/" + session.id() + "/";
                });
        browser = fixture.newBrowser();
        browser.proxyUser = proxyUser;
        if (proxyUser.isEmpty()) browser.signIn("ada");
        if (mode == Mode.CONTENT_HOST) {
            fixture.addresses =
                    fixture.addresses.with(new ContentHost(editor.getHost(), "localhost", Set.of(session.kind())));
            String page = text(browser.visit(editor.toString()));
            post(".carrel/clear?ticket=" + page.replaceFirst("(?s).*\"ticket\":\"([^\"]+)\".*", "$1"));
        }
        assertThat(text(browser.visit(editor.toString()))).isEqualTo(FORWARDED);
    }

    private void outlastPortalCookie(Mode mode) throws IOException {
        open(mode, "");
        typeAfterBreak();
        assertThat(typeAfterBreak().status()).isEqualTo(204);
    }

    private Answer.Whole typeAfterBreak() {
        fixture.clock.advance(BREAK);
        return type();
    }

    private Answer.Whole type() {
        return post(".carrel/input");
    }

    private Answer.Whole post(String path) {
        return browser.send(TestRequest.post(editor.getPath() + path)
                .at("http", editor.getAuthority())
                .with("Origin", "http://" + editor.getAuthority())
                .with(ApiProtocol.CSRF_HEADER, "bar"));
    }

    private Answer.Whole fetch(String path) {
        return browser.send(
                PortalTestBrowser.requestFor(URI.create(editor + path)).fetch());
    }

    private static final class AnyLease implements Lease {
        @Override
        public void recordInput(long bytes) {}

        @Override
        public void connections(int change) {}

        @Override
        public boolean stillAllowed() {
            return true;
        }

        @Override
        public void close() {}
    }
}
