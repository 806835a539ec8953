package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the REST API for a new user who has the name of a removed account. The removed account has one running and one
/// ended session.
class FormerAccountTest {
    private final RestApiFixture fixture = new RestApiFixture();
    private SessionId ended;
    private SessionId running;

    @BeforeEach
    void replaceAda() throws Exception {
        ended = RestApiFixture.id(fixture.start("ada", "faithful"));
        fixture.agent.end(ended, new End.Stopped("ada"));
        running = RestApiFixture.id(fixture.start("ada", "faithful"));
        fixture.agent.ready(running);
        fixture.agent.users.replace("ada");
    }

    @Test
    void no_route_of_a_session_finds_the_former_accounts_sessions() throws Exception {
        List<Route> routes = fixture.api.routes().stream()
                .filter(route -> route.path().text().startsWith(SessionResources.SESSION_PATH)
                        && !route.id().equals("askToJoin"))
                .toList();
        assertThat(routes).extracting(Route::id).contains("getSessionLog", "stopSession", "makeShareLink");
        for (Route route : routes)
            for (SessionId id : List.of(running, ended)) {
                String path = route.path().text().replace("{id}", id.value()).replaceAll("\\{\\w+}", "ben");
                String body = route.id().equals("answerJoinRequest") ? "{\"yes\":true}" : "{}";
                assertThat(fixture.sendWithCsrf(TestRequest.of(route.method(), path)
                                        .as("ada")
                                        .json(body))
                                .status())
                        .as(route.id())
                        .isEqualTo(404);
            }
    }

    @Test
    void lists_and_history_omit_the_former_accounts_sessions_until_they_are_transferred() throws Exception {
        assertThat(ids(TestRequest.get(ApiProtocol.SESSIONS).as("ada"))).isEmpty();
        assertThat(ids(TestRequest.get(ApiProtocol.HISTORY).as("ada"))).isEmpty();
        assertThat(ids(TestRequest.get(ApiProtocol.HISTORY + "?user=ada").as("root", "admin")))
                .containsExactly(ended.value());
        fixture.agent.users.handOver("ada");
        assertThat(ids(TestRequest.get(ApiProtocol.HISTORY).as("ada"))).containsExactly(ended.value());
    }

    @Test
    void the_event_stream_omits_the_former_accounts_sessions() throws Exception {
        List<String> sent = new ArrayList<>();
        try (var feed = ((Answer.Events)
                        fixture.api.answer(TestRequest.get(ApiProtocol.EVENTS).as("ada")))
                .feed()) {
            Optional<Answer.Event> event;
            while ((event = feed.next(Duration.ofMillis(200))).isPresent())
                sent.add(event.get().name());
        }
        assertThat(sent).contains("notices").doesNotContain("session");
    }

    private List<String> ids(TestRequest request) throws Exception {
        return RestApiFixture.body(fixture.send(request)).findValuesAsText("id");
    }
}
