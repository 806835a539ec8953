package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.rest.RestApiFixture.id;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.notices.Notice;
import org.carrel.session.Progress.Stage;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class EventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Principal ADA = new Principal(new UserId("ada"), Set.of(), Set.of(Scope.USE));
    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void streams_each_start_stage_and_then_the_session_until_it_ends() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        try (Feed<Event> events = follow(ApiProtocol.SESSIONS + "/" + id + "/events", "ada")) {
            assertThat(next(events, "session").get("state").asText()).isEqualTo("reserved");
            assertThat(next(events, "progress").get("stage").asText()).isEqualTo("reserved");
            fixture.agent.advanceTo(id, Stage.QUEUED, 2);
            assertThat(next(events, "progress").get("ahead").asInt()).isEqualTo(2);
            fixture.agent.advanceTo(id, Stage.STARTING, 0);
            assertThat(next(events, "progress").get("stage").asText()).isEqualTo("starting");
            fixture.agent.ready(id);
            assertThat(next(events, "progress").get("stage").asText()).isEqualTo("ready");
            assertThat(next(events, "session").get("state").asText()).isEqualTo("ready");
            fixture.agent.end(id, new End.Stopped("ada"));
            assertThat(next(events, "session").get("reason").asText()).isEqualTo("stopped by ada");
            assertThat(events.ended()).isTrue();
        }
        assertThat(fixture.agent.readers()).isZero();
    }

    @Test
    void a_failed_start_reports_the_cause_and_the_last_log_lines() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        try (Feed<Event> events = follow(ApiProtocol.SESSIONS + "/" + id + "/events", "ada")) {
            fixture.agent.end(id, new End.Failed(Message.plain("it crashed"), List.of("Error: boom")));
            next(events, "session");
            next(events, "progress");
            JsonNode failed = next(events, "progress");
            assertThat(failed.get("stage").asText()).isEqualTo("failed");
            assertThat(failed.get("sentence").asText()).isEqualTo("it crashed");
            assertThat(failed.at("/log/0").asText()).isEqualTo("Error: boom");
            assertThat(next(events, "session").get("state").asText()).isEqualTo("ended");
            assertThat(events.ended()).isTrue();
        }
    }

    @Test
    void the_global_stream_has_all_nodes_but_only_the_callers_sessions() throws Exception {
        fixture.start("ben", "faithful");
        try (Feed<Event> events = follow(ApiProtocol.EVENTS, "ada")) {
            assertThat(next(events, "node").get("sessions").asInt()).isEqualTo(1);
            next(events, "notices");
            assertThat(events.next(Duration.ZERO)).isEmpty();
            SessionId mine = id(fixture.start("ada", "faithful"));
            assertThat(next(events, "node").get("sessions").asInt()).isEqualTo(2);
            assertThat(next(events, "session").get("id").asText()).isEqualTo(mine.value());
            fixture.agent.end(mine, new End.Stopped("ada"));
            next(events, "node");
            assertThat(next(events, "session").get("state").asText()).isEqualTo("ended");
            fixture.agent.forget(mine);
            assertThat(next(events, "gone").get("id").asText()).isEqualTo(mine.value());
        }
    }

    @Test
    void administrators_can_request_the_sessions_of_all_users() throws Exception {
        fixture.start("ben", "faithful");
        try (Feed<Event> events = follow(ApiProtocol.EVENTS + "?all=true", "root", "admin")) {
            next(events, "node");
            assertThat(next(events, "session").get("owner").asText()).isEqualTo("ben");
        }
        try (Feed<Event> events = follow(ApiProtocol.EVENTS + "?all=true", "ada")) {
            next(events, "node");
            next(events, "notices");
            assertThat(events.next(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void only_administrators_are_sent_the_newest_sessions_of_other_users() throws Exception {
        String newest = ApiProtocol.EVENTS + "?all=true&newest=true";
        try (Feed<Event> ofAda = follow(newest, "ada");
                Feed<Event> ofRoot = follow(newest, "root", "admin")) {
            fixture.start("ben", "faithful");
            next(ofRoot, "node");
            assertThat(next(ofRoot, "session").get("owner").asText()).isEqualTo("ben");
            JsonNode node = next(ofAda, "node");
            assertThat(node.get("sessions").asInt()).isEqualTo(1);
            assertThat(node.toString()).doesNotContain("ben");
            next(ofAda, "notices");
            assertThat(ofAda.next(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void only_administrators_can_list_the_newest_sessions_of_other_users() throws Exception {
        fixture.agent.capacity = 10;
        for (String user : List.of("ada", "ben")) fixture.start(user, "faithful");
        assertThat(ownersOfNewest("ada")).containsExactly("ada");
        assertThat(ownersOfNewest("root", "admin")).containsExactlyInAnyOrder("ada", "ben");
        for (int i = 0; i < 5; i++) fixture.start("u" + i, "faithful");
        assertThat(ownersOfNewest("root", "admin")).hasSize(5);
    }

    private List<String> ownersOfNewest(String user, String... groups) throws Exception {
        Answer.Whole list = fixture.send(
                TestRequest.get(ApiProtocol.SESSIONS + "?all=true&newest=true").as(user, groups));
        return Json.readTree(list.body()).findValuesAsText("owner");
    }

    @Test
    void an_open_stream_receives_a_notice_immediately() throws Exception {
        try (Feed<Event> events = follow(ApiProtocol.EVENTS, "ada")) {
            next(events, "node");
            assertThat(next(events, "notices")).isEmpty();
            Notice notice = new Notice("Save!", Map.of(), Notice.Kind.WARNING, Optional.empty(), Optional.empty());
            fixture.notices.announce(Optional.of(notice));
            assertThat(next(events, "notices").at("/0/text").asText()).isEqualTo("Save!");
        }
    }

    @Test
    void unchanged_data_is_not_sent_again() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        try (Feed<Event> events = follow(ApiProtocol.EVENTS, "ada")) {
            next(events, "node");
            next(events, "session");
            next(events, "notices");
            fixture.agent.advanceTo(id, Stage.RESERVED, 0); // This publishes a view in which the session has changed.
            fixture.agent.drain(false); // This publishes another view without further changes.
            next(events, "session");
            assertThat(events.next(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void limits_the_number_of_streams_per_user() throws Exception {
        TestRequest follow = TestRequest.get(ApiProtocol.EVENTS).as("ada");
        Feed<Event> last = ((Answer.Events) fixture.api.answer(follow)).feed();
        for (int i = 1; i < EventStreams.MAX_STREAMS_PER_USER; i++) fixture.api.answer(follow);
        assertThat(fixture.send(follow).status()).isEqualTo(429);
        last.close();
        last.close(); // Closing twice frees only one slot.
        assertThat(fixture.api.answer(follow)).isInstanceOf(Answer.Events.class);
        assertThat(fixture.send(follow).status()).isEqualTo(429);
    }

    @Test
    void a_stream_ends_when_its_reader_has_signed_out() throws Exception {
        AtomicLong nanos = new AtomicLong();
        EventStreams eventStreams = new EventStreams(fixture, nanos::get);
        ApiCall apiCall = new ApiCall(
                TestRequest.get(ApiProtocol.EVENTS).by(ADA, AuthMethod.COOKIE),
                Optional.of(ADA),
                Map.of(),
                UserStatuses.NONE);
        fixture.present = new Identity.Known(ADA, AuthMethod.COOKIE, CredentialStatus.ALWAYS_VALID);
        Answer answer = eventStreams.open(
                apiCall, asker -> new ChangeFeed(fixture.agent.follow(), EventsTest::counted, view -> false));
        try (Feed<Event> events = ((Answer.Events) answer).feed()) {
            assertThat(events.next(TIMEOUT)).isPresent();
            nanos.addAndGet(EventStreams.RECHECK_INTERVAL.toNanos());
            fixture.agent.drain(true);
            assertThat(events.next(TIMEOUT)).isPresent();
            fixture.present = new Identity.Refused(401, "signed out");
            fixture.agent.drain(false);
            assertThat(events.next(TIMEOUT)).isPresent(); // The credential has not been checked again yet.
            nanos.addAndGet(EventStreams.RECHECK_INTERVAL.toNanos());
            fixture.agent.drain(true);
            assertThat(events.next(TIMEOUT)).isEmpty();
            assertThat(events.ended()).isTrue();
        }
        assertThat(eventStreams.countOpen(ADA.user())).isZero();
    }

    @Test
    void a_head_request_opens_no_stream() throws Exception {
        Answer.Whole head =
                fixture.send(TestRequest.of("HEAD", ApiProtocol.EVENTS).as("ada"));
        assertThat(head.status()).isEqualTo(200);
        assertThat(fixture.agent.readers()).isZero();
    }

    static List<Event> counted(View view) {
        return List.of(new Event("v", Long.toString(view.version())));
    }

    private Feed<Event> follow(String target, String user, String... groups) throws Exception {
        return ((Answer.Events) fixture.api.answer(TestRequest.get(target).as(user, groups))).feed();
    }

    private static JsonNode next(Feed<Event> events, String name) throws Exception {
        Event event = events.next(TIMEOUT).orElseThrow(() -> new AssertionError("no " + name));
        assertThat(event.name()).as(event.data()).isEqualTo(name);
        return Json.readTree(event.data().getBytes(StandardCharsets.UTF_8));
    }
}
