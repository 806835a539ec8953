package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A new user has the name of a removed account, which has one running and one ended session.
class FormerAccountTest {
    private final ApiHouse house = new ApiHouse();
    private SessionId ended;
    private SessionId running;

    @BeforeEach
    void replaceAda() throws Exception {
        ended = ApiHouse.id(house.start("ada", "faithful"));
        house.agent.end(ended, new End.Stopped("ada"));
        running = ApiHouse.id(house.start("ada", "faithful"));
        house.agent.ready(running);
        house.agent.users.replace("ada");
    }

    @Test
    void no_route_of_a_session_finds_the_former_accounts_sessions() throws Exception {
        List<Route> routes = house.api.routes().stream()
                .filter(route -> route.path().text().startsWith(SessionResources.ONE)
                        && !route.id().equals("askToJoin"))
                .toList();
        assertThat(routes).extracting(Route::id).contains("getSessionLog", "stopSession", "makeShareLink");
        for (Route route : routes)
            for (SessionId id : List.of(running, ended)) {
                String path = route.path().text().replace("{id}", id.value()).replaceAll("\\{\\w+}", "ben");
                String body = route.id().equals("answerJoinRequest") ? "{\"yes\":true}" : "{}";
                assertThat(house.askMeant(TestRequest.of(route.method(), path)
                                        .as("ada")
                                        .json(body))
                                .status())
                        .as(route.id())
                        .isEqualTo(404);
            }
    }

    @Test
    void lists_and_history_leave_them_out_until_an_administrator_hands_them_over() throws Exception {
        assertThat(ids(TestRequest.get(ApiWords.SESSIONS).as("ada"))).isEmpty();
        assertThat(ids(TestRequest.get(ApiWords.HISTORY).as("ada"))).isEmpty();
        assertThat(ids(TestRequest.get(ApiWords.HISTORY + "?user=ada").as("root", "admin")))
                .containsExactly(ended.value());
        house.agent.users.handOver("ada");
        assertThat(ids(TestRequest.get(ApiWords.HISTORY).as("ada"))).containsExactly(ended.value());
    }

    @Test
    void the_event_stream_leaves_them_out() throws Exception {
        List<String> sent = new ArrayList<>();
        try (var feed = ((Answer.Events)
                        house.api.answer(TestRequest.get(ApiWords.EVENTS).as("ada")))
                .feed()) {
            Optional<Answer.Event> event;
            while ((event = feed.next(Duration.ofMillis(200))).isPresent())
                sent.add(event.get().name());
        }
        assertThat(sent).contains("notices").doesNotContain("session");
    }

    private List<String> ids(TestRequest request) throws Exception {
        return ApiHouse.body(house.ask(request)).findValuesAsText("id");
    }
}
