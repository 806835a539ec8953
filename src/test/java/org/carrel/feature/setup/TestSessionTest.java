package org.carrel.feature.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.e2e.RunningCarrel;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;

@Needs(Needs.Thing.JUPYTER)
class TestSessionTest {
    @Test
    void a_test_session_is_stopped_again_or_reports_the_error_of_the_editor() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("""
                apps:
                  good: {kind: jupyter}
                  bad: {kind: jupyter, command: [jupyter-notebook, --notebook-dir=/missing]}
                """)) {
            ApiClient client =
                    ApiClient.anonymous(new ServerAddress.Local(carrel.state().resolve("n/agent/local.sock")));
            new TestSession(client, "good").run();
            assertThat(client.list(ApiProtocol.SESSIONS + "?all=true", SessionInfo.class))
                    .extracting(SessionInfo::state)
                    .containsExactly("ended");
            assertThatIOException()
                    .isThrownBy(new TestSession(client, "bad")::run)
                    .withMessageContaining("/missing");
        }
    }
}
