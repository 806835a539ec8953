package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.carrel.base.http.Answer;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpectedRefusalsTest {
    private static final String TOOLBAR_PREFIX = "/s/" + "a".repeat(16) + "/.carrel/";

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new PortalPagesFixture(directory);
        ada = fixture.newBrowser();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_wrong_password_returns_401_except_to_a_browser_form_and_does_not_sign_in() {
        TestRequest wrong = TestRequest.post("/sign-in")
                .with("Origin", "http://localhost:8080")
                .form("user=ada&password=nope");
        assertThat(ada.send(wrong).status()).isEqualTo(401);
        assertThat(ada.send(wrong.navigation("same-origin")).status()).isEqualTo(200);
        assertThat(ada.visit("/").body()).asString().contains("signin.js");
    }

    @Test
    void non_browser_clients_get_410_for_an_ended_session_and_503_at_capacity() {
        ada.signIn("ada");
        String wait = header(ada.send(nonBrowserRequest("/app/faithful")), "Location");
        fixture.agent.end(
                new SessionId(wait.substring("/wait/".length())), new End.Failed(Message.plain("it broke"), List.of()));
        assertThat(ada.send(nonBrowserRequest(wait)).status()).isEqualTo(410);
        for (String name : List.of("a", "b", "c")) ada.send(nonBrowserRequest("/app/faithful/" + name));
        assertThat(ada.send(nonBrowserRequest("/app/faithful")).status()).isEqualTo(503);
    }

    @Test
    void an_expected_error_is_returned_as_200_with_the_original_body() {
        Answer.Whole answer = fixture.send(inPathMode("state").with(ExpectedRefusals.EXPECTS, "401 404"));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(header(answer, ExpectedRefusals.STATUS)).isEqualTo("401");
        assertThat(header(answer, "Cache-Control")).isEqualTo("no-store");
        assertThat(text(answer)).contains("urn:carrel:signed-out");
    }

    @Test
    void an_unexpected_error_keeps_its_status() {
        for (String expected : List.of("", "404", "4010 40", "*"))
            assertThat(fixture.send(inPathMode("state").with(ExpectedRefusals.EXPECTS, expected))
                            .status())
                    .isEqualTo(401);
    }

    @Test
    void an_unauthenticated_event_stream_returns_204_to_browsers_and_401_to_other_clients() {
        TestRequest stream = TestRequest.get(TOOLBAR_PREFIX + "events")
                .at("http", "127.0.0.1:8080")
                .with("Accept", "text/event-stream");
        assertThat(fixture.send(stream).status()).isEqualTo(401);
        assertThat(fixture.send(stream.with("Sec-Fetch-Site", "same-origin")).status())
                .isEqualTo(204);
    }

    private static TestRequest nonBrowserRequest(String path) {
        return TestRequest.get(path).with("Accept", "text/html");
    }

    private static TestRequest inPathMode(String path) {
        return TestRequest.get(TOOLBAR_PREFIX + path)
                .at("http", "127.0.0.1:8080")
                .fetch();
    }
}
