package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.rest.RestApiFixture.body;
import static org.carrel.web.rest.RestApiFixture.id;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogExcerpt;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class HistoryResourcesTest {
    private static final End STOPPED = new End.Stopped("ada");
    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void administrators_and_managers_get_the_title_of_an_app_that_they_cannot_start() throws Exception {
        Audience onlyBen = new Audience(Set.of(new UserId("ben")), Set.of());
        fixture.agent.offer(FakeAgent.app("lab", "Lab", onlyBen.managedBy(Set.of("staff"))), Optional.empty());
        assertThat(titles("", "root", "admin")).contains("Lab");
        assertThat(titles("", "ana", "staff")).contains("Lab");
        assertThat(titles("", "ana")).doesNotContain("Lab");
    }

    @Test
    void managers_read_the_end_of_a_log_except_for_jobs_and_sessions_with_secrets() throws Exception {
        Audience managed = Audience.EVERYBODY.managedBy(Set.of("staff"));
        fixture.agent.redefine(FakeAgent.app("faithful", "Faithful", managed));
        List<String> withSecrets = new LogExcerpt(List.of("secret line"), true).toStoredLines();
        fixture.agent.end(id(fixture.start("ben", "faithful")), new End.Exited(1, List.of("ordinary line")));
        fixture.agent.end(id(fixture.start("ben", "faithful")), new End.Exited(1, withSecrets));
        fixture.agent.end(fixture.agent.startJob("ben"), new End.Exited(1, List.of("job line")));
        assertThat(logLines("ana", "staff")).containsOnly("ordinary line");
        assertThat(logLines("ben")).containsOnly("ordinary line", "secret line", "job line");
        assertThat(logLines("root", "admin")).containsOnly("ordinary line", "secret line", "job line");
    }

    private List<String> logLines(String user, String... groups) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String path : List.of(ApiProtocol.SESSIONS, ApiProtocol.HISTORY)) {
            TestRequest request = TestRequest.get(path + "?all=true&app=faithful");
            for (JsonNode log : body(fixture.send(request.as(user, groups))).findValues("log"))
                log.forEach(line -> lines.add(line.asText()));
        }
        return lines;
    }

    @Test
    void a_removed_app_is_listed_only_for_users_who_can_see_its_history() throws Exception {
        fixture.agent.end(id(fixture.start("ben", "faithful")), STOPPED);
        fixture.agent.removeApp(new AppId("faithful"));
        assertThat(titles("?history=true", "root", "admin")).contains("faithful");
        assertThat(titles("?history=true", "ben")).contains("faithful");
        assertThat(titles("?history=true", "ada")).doesNotContain("faithful");
    }

    @Test
    void successful_startup_checks_are_skipped_only_on_request() throws Exception {
        String passed = endedCheck("a", STOPPED);
        String failed = endedCheck("b", new End.Exited(1, List.of()));
        assertThat(history("").findValuesAsText("id")).containsExactlyInAnyOrder(passed, failed);
        assertThat(history("?skip-checks=true").findValuesAsText("id")).containsExactly(failed);
    }

    @Test
    void paging_misses_no_session_that_ended_at_the_same_time_as_the_last_one_of_a_page() throws Exception {
        List<String> ended = new ArrayList<>();
        for (int second : List.of(1, 2, 2, 3, 4)) {
            fixture.agent.setTime(FakeAgent.NOW.plusSeconds(second));
            ended.add(endedCheck(Integer.toString(ended.size()), STOPPED));
        }
        JsonNode first = history("?most=3");
        JsonNode second = history("?most=4&before=" + first.get("older").asText());
        assertThat(second.findValuesAsText("id")).containsExactlyInAnyOrderElementsOf(ended.subList(0, 3));
        assertThat(second.has("older")).isFalse();
    }

    @Test
    void an_invalid_position_is_rejected() throws Exception {
        assertThat(history("?before=yesterday").get("status").asInt()).isEqualTo(400);
    }

    private String endedCheck(String digit, End end) throws Exception {
        var key = TrialSessionKeys.of(new UserId("ada"), new AppId("faithful"), digit.repeat(16));
        SessionId id = ((StartResult.Granted) fixture.agent.startSession(key, new RequestId("check-" + digit)))
                .session()
                .id();
        fixture.agent.end(id, end);
        return id.value();
    }

    private JsonNode history(String query) throws Exception {
        return body(fixture.send(TestRequest.get(ApiProtocol.HISTORY + query).as("ada")));
    }

    private List<String> titles(String query, String user, String... groups) throws Exception {
        return body(fixture.send(TestRequest.get(ApiProtocol.APP_TITLES + query).as(user, groups)))
                .findValuesAsText("title");
    }
}
