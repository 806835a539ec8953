package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpectedRefusalsTest {
    private static final String BESIDE = "/s/" + "a".repeat(16) + "/.carrel/";

    private PageHouse house;
    private Visitor ada;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        house = new PageHouse(directory);
        ada = house.visitor();
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void a_wrong_password_is_401_for_all_but_a_browsers_form_and_signs_nobody_in() {
        TestRequest wrong = TestRequest.post("/sign-in")
                .with("Origin", "http://localhost:8080")
                .form("user=ada&password=nope");
        assertThat(ada.send(wrong).status()).isEqualTo(401);
        assertThat(ada.send(wrong.navigation("same-origin")).status()).isEqualTo(200);
        assertThat(ada.visit("/").body()).asString().contains("signin.js");
    }

    @Test
    void programs_learn_by_the_status_that_a_session_has_ended_and_that_all_is_full() {
        ada.signIn("ada");
        String wait = header(ada.send(program("/app/faithful")), "Location");
        house.agent.end(new SessionId(wait.substring("/wait/".length())), new End.Failed("it broke", List.of()));
        assertThat(ada.send(program(wait)).status()).isEqualTo(410);
        for (String name : List.of("a", "b", "c")) ada.send(program("/app/faithful/" + name));
        assertThat(ada.send(program("/app/faithful")).status()).isEqualTo(503);
    }

    @Test
    void a_script_gets_the_refusal_that_it_expects_as_200_with_all_that_it_says() {
        Answer.Whole answer = house.whole(inPathMode("state").with(ExpectedRefusals.EXPECTS, "401 404"));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(header(answer, ExpectedRefusals.STATUS)).isEqualTo("401");
        assertThat(header(answer, "Cache-Control")).isEqualTo("no-store");
        assertThat(text(answer)).contains("urn:carrel:signed-out");
    }

    @Test
    void another_refusal_than_the_expected_one_keeps_its_status() {
        for (String expected : List.of("", "404", "4010 40", "*"))
            assertThat(house.whole(inPathMode("state").with(ExpectedRefusals.EXPECTS, expected))
                            .status())
                    .isEqualTo(401);
    }

    @Test
    void a_browsers_stream_is_closed_by_204_and_a_programs_is_refused() {
        TestRequest stream =
                TestRequest.get(BESIDE + "events").at("http", "127.0.0.1:8080").with("Accept", "text/event-stream");
        assertThat(house.whole(stream).status()).isEqualTo(401);
        assertThat(house.whole(stream.with("Sec-Fetch-Site", "same-origin")).status())
                .isEqualTo(204);
    }

    private static TestRequest program(String path) {
        return TestRequest.get(path).with("Accept", "text/html");
    }

    private static TestRequest inPathMode(String path) {
        return TestRequest.get(BESIDE + path).at("http", "127.0.0.1:8080").fetch();
    }
}
