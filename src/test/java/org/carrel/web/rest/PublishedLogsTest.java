package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.LogReaders;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Variables;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// ben uses an app of ada's, which prints its secret.
class PublishedLogsTest {
    private static final String SECRET = "KEY=sesame";
    private static final End FAILURE = new End.Failed("it broke", List.of(SECRET));

    private final ApiHouse house = new ApiHouse();
    private SessionId id;
    private String session;

    @BeforeEach
    void start() throws Exception {
        house.agent.published.put(new AppId("faithful"), new LogReaders(Set.of(new UserId("ada"))));
        id = ApiHouse.id(house.start("ben", "faithful"));
        session = ApiWords.SESSIONS + "/" + id;
        house.agent.print(id, SECRET);
    }

    private String read(String path, String user, String... groups) throws Exception {
        return new String(house.ask(TestRequest.get(path).as(user, groups)).body(), StandardCharsets.UTF_8);
    }

    @Test
    void the_log_is_for_owners_and_administrators_and_its_user_reads_whom_to_tell() throws Exception {
        assertThat(read(session + "/logs", "ada")).contains(SECRET);
        assertThat(read(session + "/logs", "root", "admin")).contains(SECRET);
        assertThat(read(session + "/logs", "ben"))
                .contains("403", "contact ada")
                .doesNotContain(SECRET);
        assertThat(read(session + "/logs", "cyd")).contains("session not found").doesNotContain("ada");
    }

    @Test
    void so_are_its_last_lines_in_every_list() throws Exception {
        house.agent.end(id, FAILURE);
        for (String path : List.of(session, ApiWords.SESSIONS + "?all=true", ApiWords.HISTORY + "?all=true")) {
            assertThat(read(path, "ben"))
                    .contains("it broke", "\"appOwners\":[\"ada\"]")
                    .doesNotContain(SECRET);
            assertThat(read(path, "root", "admin")).contains(SECRET);
        }
    }

    @Test
    void and_in_events() throws Exception {
        List<Answer> streams = List.of(
                house.api.answer(TestRequest.get(session + "/events").as("ben")),
                house.api.answer(TestRequest.get(ApiWords.EVENTS).as("ben")));
        house.agent.end(id, FAILURE);
        for (Answer stream : streams) {
            StringBuilder told = new StringBuilder();
            try (var feed = ((Answer.Events) stream).feed()) {
                for (Optional<?> event; (event = feed.next(Duration.ZERO)).isPresent(); ) told.append(event);
            }
            assertThat(told).contains("it broke").doesNotContain(SECRET);
        }
    }

    @Test
    void who_takes_the_name_of_a_former_app_reads_nothing_of_its_sessions() {
        PublishedApp app = house.published.app;
        Session own = house.agent.current().session(id).orElseThrow();
        Session former = new Session(
                id, own.key(), own.kind(), own.demand(), own.node(), FakeAgent.NOW.minusSeconds(1), own.state());
        assertThat(LogReaders.of(app, own).names()).containsExactly("ada");
        assertThat(LogReaders.of(app, former).names()).isEmpty();
        PublishedApp deleted = new PublishedApp(
                app.guid(),
                app.id(),
                app.publisher(),
                app.created(),
                app.names(),
                app.description(),
                app.permissions(),
                app.authors(),
                false,
                Variables.NONE,
                VersionHistory.NONE,
                true);
        assertThat(LogReaders.of(deleted, own).names()).isEmpty();
    }

    @Test
    void a_page_error_counts_as_a_failure_and_its_message_has_the_readers_of_the_log() throws Exception {
        String failures = ApiWords.HISTORY + "?all=true&failed=true";
        house.agent.end(id, new End.Stopped("ben"));
        assertThat(read(failures, "root", "admin")).doesNotContain(id.value());
        house.pageErrors.put(id, new PageError(FakeAgent.NOW, FakeAgent.NOW, SECRET, 1));
        assertThat(read(failures, "root", "admin")).contains("\"failed\":true", SECRET);
        assertThat(read(failures, "ben")).contains("pageError").doesNotContain(SECRET);
    }
}
