package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.session.Sessions;
import org.junit.jupiter.api.Test;

/// Contract tests that both local and remote implementations of `Sessions` must pass.
public abstract class SessionsContract {
    protected static final UserId ADA = new UserId("ada");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Returns the implementation under test.
    protected abstract Sessions sessions();

    /// Starts a session for ada that becomes ready without further action.
    protected abstract SessionId startSession() throws Exception;

    /// Appends a line to the session's log.
    protected abstract void print(SessionId id, String line) throws Exception;

    private Progress awaitLastStage(SessionId id) throws InterruptedException {
        try (Feed<Progress> stages = sessions().watch(id)) {
            Optional<Progress> last = stages.next(TIMEOUT);
            for (Optional<Progress> next = last; next.isPresent(); next = stages.next(TIMEOUT)) last = next;
            assertThat(stages.ended()).isTrue();
            return last.orElseThrow();
        }
    }

    @Test
    void watching_a_start_ends_with_the_ready_stage() throws Exception {
        assertThat(awaitLastStage(startSession())).isEqualTo(Progress.at(Stage.READY));
    }

    @Test
    void a_session_can_be_extended_and_its_log_can_be_read() throws Exception {
        SessionId id = startSession();
        awaitLastStage(id);
        for (String line : List.of("one", "two", "three")) print(id, line);
        assertThat(sessions().log(id, 2)).isEqualTo(List.of("two", "three"));
        assertThat(sessions().extend(id, ADA).map(Session::id)).contains(id);
    }

    @Test
    void a_stopped_session_reports_the_reason() throws Exception {
        SessionId id = startSession();
        awaitLastStage(id);
        End because = new End.Stopped("ada");
        assertThat(sessions().stop(id, because).map(Session::id)).contains(id);
        Await.until(
                "its end is known",
                () -> awaitLastStage(id).equals(new Progress(Stage.FAILED, 0, Optional.of(because))));
        assertThat(sessions().stop(id, because)).as("twice is harmless").isPresent();
    }

    @Test
    void operations_on_an_unknown_session_return_empty_results() throws Exception {
        SessionId nobody = new SessionId("nobodynobodynobo");
        assertThat(sessions().stop(nobody, new End.Stopped("ada"))).isEmpty();
        assertThat(sessions().extend(nobody, ADA)).isEmpty();
        assertThat(sessions().log(nobody, 10)).isEmpty();
    }
}
