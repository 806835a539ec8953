package org.carrel.session.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

class SessionAuditorTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private final List<Audit.Entry> recorded = new CopyOnWriteArrayList<>();

    private SessionId start(String name) throws Exception {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), name);
        return ((StartResult.Granted) agent.startSession(key, new RequestId(name)))
                .session()
                .id();
    }

    @Test
    void each_session_start_and_end_is_audited_once_with_its_actor() throws Exception {
        SessionId adopted = start("adopted");
        Instant opened = FakeAgent.NOW.plusSeconds(10);
        agent.setTime(opened.plusSeconds(10));
        try (var entries = new SessionAuditor(agent, recorded::add, opened)) {
            SessionId fresh = start("fresh");
            Await.until("the start is noted", () -> recorded.size() == 1);
            agent.ready(fresh);
            agent.end(fresh, End.Idle.because(Message.plain("nobody used it for 2 h")));
            Await.until("its end is noted", () -> recorded.size() == 2);
            agent.end(adopted, new End.Stopped("admin"));
            Await.until("the other's end is noted", () -> recorded.size() == 3);
        }
        assertThat(recorded)
                .extracting(Audit.Entry::what)
                .containsExactly(EventType.SESSION_STARTED, EventType.SESSION_ENDED, EventType.SESSION_ENDED);
        assertThat(recorded).extracting(Audit.Entry::who).containsExactly("ada", "culler", "admin");
        assertThat(recorded.get(1).outcome()).isEqualTo("stopped because nobody used it for 2 h");
        assertThat(recorded.get(2).more()).containsEntry("owner", "ada").containsEntry("session", adopted.value());
    }
}
