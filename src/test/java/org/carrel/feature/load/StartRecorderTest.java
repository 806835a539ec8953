package org.carrel.feature.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which starts count as a wait or as a failure.
class StartRecorderTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private LoadStore store;
    private StartRecorder recorder;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new LoadStore(directory.resolve("week.bin"));
        recorder = new StartRecorder(store, agent, () -> FakeAgent.NOW, () -> FakeAgent.NOW.plusSeconds(4));
    }

    @Test
    void a_wait_includes_the_queue_and_a_repeated_request_counts_once() throws Exception {
        Session session = start("ada");
        recorder.follow(session, Duration.ofSeconds(61));
        agent.ready(session.id());
        assertThat(recorded(Metric.WAIT)).isEqualTo(Summary.of(64));
    }

    @Test
    void a_request_that_is_repeated_after_the_start_is_not_counted_again() throws Exception {
        Session ready = start("ada");
        Session failed = start("ben");
        agent.ready(ready.id());
        agent.end(failed.id(), new End.Failed(Message.plain("no such package"), List.of()));
        Summary wait = recorded(Metric.WAIT);
        for (Session session : List.of(ready, failed))
            recorder.follow(agent.current().session(session.id()).orElseThrow(), Duration.ZERO);
        assertThat(recorded(Metric.WAIT)).isEqualTo(wait);
        assertThat(recorded(Metric.FAILED_START).count()).isEqualTo(1);
    }

    @Test
    void a_canceled_start_is_not_a_failure() throws Exception {
        agent.end(start("ada").id(), new End.Failed(Message.plain("no such package"), List.of()));
        agent.end(start("ben").id(), new End.Stopped("ben"));
        assertThat(recorded(Metric.FAILED_START).count()).isEqualTo(1);
    }

    @Test
    void a_job_that_exits_at_once_has_not_failed_to_start() throws Exception {
        SessionId id = agent.startJob("ada");
        Session job = agent.current().session(id).orElseThrow();
        recorder.follow(job, Duration.ZERO);
        agent.end(job.id(), new End.Exited(3, List.of()));
        agent.end(start("ben").id(), new End.Exited(3, List.of()));
        assertThat(recorded(Metric.FAILED_START).count()).isEqualTo(1);
    }

    @Test
    void following_ends_when_the_agent_closes() throws Exception {
        start("ada");
        agent.endFeeds();
        assertThat(recorded(Metric.WAIT)).isEqualTo(Summary.EMPTY);
    }

    private Session start(String user) {
        SessionKey key = new SessionKey(new UserId(user), new AppId("faithful"), "default");
        Session session =
                ((StartResult.Granted) agent.startSession(key, new RequestId("request-of-" + user))).session();
        recorder.follow(session, Duration.ofSeconds(60));
        return session;
    }

    private Summary recorded(Metric metric) throws Exception {
        Await.until("all starts are over", () -> agent.readers() == 0);
        return store.get(LoadStore.intervalOf(FakeAgent.NOW), metric);
    }
}
