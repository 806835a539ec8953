package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

class AccountStartsTest {
    private final FakeAgent agent = FakeAgent.withApps();

    @Test
    void a_user_gets_their_own_running_session() throws Exception {
        Session own = running();
        assertThat(start("faithful", agent))
                .isInstanceOfSatisfying(
                        StartResult.Existing.class,
                        found -> assertThat(found.session().id()).isEqualTo(own.id()));
    }

    @Test
    void a_reused_name_gets_a_new_session_once_the_former_accounts_session_has_ended() throws Exception {
        Session former = running();
        agent.users.replace("ada");
        assertThat(start("faithful", agent))
                .isInstanceOfSatisfying(
                        StartResult.Granted.class,
                        granted -> assertThat(granted.session().account()).contains(new AccountId("ada~1")));
        assertThat(agent.current().sessions().get(former.id()).state()).isInstanceOf(SessionState.Ended.class);
    }

    @Test
    void a_reused_name_starts_no_app_while_the_former_accounts_session_still_runs() throws Exception {
        running();
        agent.users.replace("ada");
        Sessions notStopping = FakeAgent.withApps();
        assertThat(start("faithful", notStopping)).isInstanceOf(StartResult.Impossible.class);
        assertThat(start("plain", notStopping)).isInstanceOf(StartResult.Impossible.class);
        assertThat(agent.current().sessions()).hasSize(1);
    }

    private Session running() throws InterruptedException {
        Session session = ((StartResult.Granted) start("faithful", agent)).session();
        agent.ready(session.id());
        return session;
    }

    private StartResult start(String app, Sessions sessions) throws InterruptedException {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId(app), SessionKey.DEFAULT_NAME);
        return new AccountStarts(agent, sessions, agent, agent.users.statuses, Duration.ofMillis(50))
                .start(SessionRequest.now(key, new RequestId("r1")));
    }
}
