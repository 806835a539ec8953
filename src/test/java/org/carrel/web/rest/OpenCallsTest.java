package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeUsers;
import org.carrel.support.OpenRequest;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a call's access decision follows the user while the call is open.
class OpenCallsTest {
    private static final Principal ADA = new Principal(new UserId("ada"), Set.of("lab", "choir"), Set.of(Scope.USE));

    private final FakeUsers users = new FakeUsers();
    /// A request with a password, whose sender the gateway does not know.
    private final OpenRequest request = new OpenRequest(
            TestRequest.get("/"),
            Optional.empty(),
            Request.AuthMethod.NONE,
            InputStream.nullInputStream(),
            new ArrayList<>());
    private final ApiCall call = new ApiCall(request, Optional.of(ADA), Map.of(), users.statuses);

    @BeforeEach
    void addUser() {
        users.setGroups("ada", "lab", "choir");
    }

    @Test
    void a_decision_is_repeated_with_the_current_groups() {
        call.authorize(it -> it.caller().groups().stream()
                .filter("lab"::equals)
                .findAny()
                .orElseThrow(() -> it.refuse(403, "not a member")));
        users.setGroups("ada", "lab");
        assertThat(request.isAllowed()).isTrue();
        users.setGroups("ada", "choir");
        assertThat(request.isAllowed()).isFalse();
    }

    @Test
    void a_call_does_not_pass_to_the_next_user_with_the_name() {
        call.recheckWith(_ -> true);
        users.replace("ada");
        assertThat(request.isAllowed()).isFalse();
    }

    @Test
    void an_event_stream_sends_nothing_after_its_user_has_lost_a_group() throws Exception {
        RestApiFixture fixture = new RestApiFixture();
        Answer answer = new EventStreams(fixture)
                .open(call, _ -> new ChangeFeed(fixture.agent.follow(), EventsTest::counted, _ -> false));
        try (Feed<Answer.Event> events = ((Answer.Events) answer).feed()) {
            users.setGroups("ada", "choir");
            assertThat(events.next(Duration.ofSeconds(10))).isEmpty();
            assertThat(events.ended()).isTrue();
        }
    }
}
