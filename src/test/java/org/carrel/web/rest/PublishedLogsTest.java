package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Variables;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests who can read the logs of a published app. In each test, ben uses an app that ada owns and that prints a
/// secret.
class PublishedLogsTest {
    private static final String SECRET = "KEY=sesame";
    private static final End FAILURE = new End.Failed(Message.plain("it broke"), List.of(SECRET));

    private final RestApiFixture fixture = new RestApiFixture();
    private SessionId id;
    private String session;

    @BeforeEach
    void start() throws Exception {
        fixture.agent.published.put(new AppId("faithful"), new LogReaders(Set.of(new UserId("ada"))));
        id = RestApiFixture.id(fixture.start("ben", "faithful"));
        session = ApiProtocol.SESSIONS + "/" + id;
        fixture.agent.print(id, SECRET);
    }

    private String read(String path, String user, String... groups) throws Exception {
        return new String(fixture.send(TestRequest.get(path).as(user, groups)).body(), StandardCharsets.UTF_8);
    }

    @Test
    void only_app_owners_and_administrators_can_read_the_log_and_the_user_gets_a_contact() throws Exception {
        assertThat(read(session + "/logs", "ada")).contains(SECRET);
        assertThat(read(session + "/logs", "root", "admin")).contains(SECRET);
        assertThat(read(session + "/logs", "ben"))
                .contains("403", "contact ada")
                .doesNotContain(SECRET);
        assertThat(read(session + "/logs", "cyd")).contains("session not found").doesNotContain("ada");
    }

    @Test
    void owners_can_look_up_the_processes_of_their_api_but_not_the_sessions_of_its_users() throws Exception {
        StartResult result = fixture.agent.startSession(
                ServiceKeys.ofApiProcess(new AppId("faithful"), "one", 1), new RequestId("api-process"));
        String process = ((StartResult.Granted) result).session().id().value();
        String list = ApiProtocol.SESSIONS + "?app=faithful&all=true";
        assertThat(read(list, "ada")).contains(process).doesNotContain(id.value());
        assertThat(read(list, "ben")).doesNotContain(process);
        assertThat(read(ApiProtocol.SESSIONS, "ada")).doesNotContain(process);
        assertThat(read(ApiProtocol.SESSIONS + "/" + process, "ada")).contains("_api-one-1");
        assertThat(read(ApiProtocol.SESSIONS + "/" + process, "ben")).contains("session not found");
        assertThat(read(session, "ada")).contains("session not found");
    }

    @Test
    void session_lists_hide_the_last_log_lines_from_the_user() throws Exception {
        fixture.agent.end(id, FAILURE);
        for (String path : List.of(session, ApiProtocol.SESSIONS + "?all=true", ApiProtocol.HISTORY + "?all=true")) {
            assertThat(read(path, "ben"))
                    .contains("it broke", "\"appOwners\":[\"ada\"]")
                    .doesNotContain(SECRET);
            assertThat(read(path, "root", "admin")).contains(SECRET);
        }
    }

    @Test
    void events_hide_the_last_log_lines_from_the_user() throws Exception {
        List<Answer> streams = List.of(
                fixture.api.answer(TestRequest.get(session + "/events").as("ben")),
                fixture.api.answer(TestRequest.get(ApiProtocol.EVENTS).as("ben")));
        fixture.agent.end(id, FAILURE);
        for (Answer stream : streams) {
            StringBuilder received = new StringBuilder();
            try (var feed = ((Answer.Events) stream).feed()) {
                for (Optional<?> event; (event = feed.next(Duration.ZERO)).isPresent(); ) received.append(event);
            }
            assertThat(received).contains("it broke").doesNotContain(SECRET);
        }
    }

    @Test
    void the_owners_of_a_deleted_app_cannot_read_its_logs() {
        PublishedApp app = fixture.published.app;
        assertThat(app.logReaders().names()).containsExactly("ada");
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
                true,
                Optional.empty());
        assertThat(deleted.logReaders().names()).isEmpty();
    }

    @Test
    void a_page_error_counts_as_a_failure_and_only_log_readers_see_its_message() throws Exception {
        String failures = ApiProtocol.HISTORY + "?all=true&failed=true";
        fixture.agent.end(id, new End.Stopped("ben"));
        assertThat(read(failures, "root", "admin")).doesNotContain(id.value());
        fixture.pageErrors.put(id, new PageError(FakeAgent.NOW, FakeAgent.NOW, SECRET, 1));
        assertThat(read(failures, "root", "admin")).contains("\"failed\":true", SECRET);
        assertThat(read(failures, "ben")).contains("pageError").doesNotContain(SECRET);
    }
}
