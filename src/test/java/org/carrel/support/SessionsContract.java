package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Feed;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.session.Sessions;
import org.junit.jupiter.api.Test;

/// What `Sessions` promises, wherever the node is that has them.
public abstract class SessionsContract {
    protected static final UserId ADA = new UserId("ada");
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// by which sessions are asked for
    protected abstract Sessions sessions();

    /// One of Ada's, begun just now; it becomes ready by itself.
    protected abstract SessionId begun() throws Exception;

    /// Its program says something.
    protected abstract void print(SessionId id, String line) throws Exception;

    private Progress last(SessionId id) throws InterruptedException {
        try (Feed<Progress> stages = sessions().watch(id)) {
            Optional<Progress> last = stages.next(PATIENCE);
            for (Optional<Progress> next = last; next.isPresent(); next = stages.next(PATIENCE)) last = next;
            assertThat(stages.ended()).isTrue();
            return last.orElseThrow();
        }
    }

    @Test
    void a_start_is_watched_to_its_end() throws Exception {
        assertThat(last(begun())).isEqualTo(Progress.at(Stage.READY));
    }

    @Test
    void a_session_is_extended_and_its_log_is_read() throws Exception {
        SessionId id = begun();
        last(id);
        for (String line : List.of("one", "two", "three")) print(id, line);
        assertThat(sessions().log(id, 2)).isEqualTo(List.of("two", "three"));
        assertThat(sessions().extend(id, ADA).map(Session::id)).contains(id);
    }

    @Test
    void a_session_that_is_stopped_says_why() throws Exception {
        SessionId id = begun();
        last(id);
        End because = new End.Stopped("ada");
        assertThat(sessions().stop(id, because).map(Session::id)).contains(id);
        Await.until("its end is known", () -> last(id).equals(new Progress(Stage.FAILED, 0, Optional.of(because))));
        assertThat(sessions().stop(id, because)).as("twice is harmless").isPresent();
    }

    @Test
    void of_a_session_that_is_not_there_nothing_is_known() throws Exception {
        SessionId nobody = new SessionId("nobodynobodynobo");
        assertThat(sessions().stop(nobody, new End.Stopped("ada"))).isEmpty();
        assertThat(sessions().extend(nobody, ADA)).isEmpty();
        assertThat(sessions().log(nobody, 10)).isEmpty();
    }
}
