package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;

class QuotaServerTest {
    private static final AppId APP = new AppId("faithful");

    private final FakeAgent agent = FakeAgent.withApps();
    private final QuotaServer quotaServer = new QuotaServer(agent, agent, () -> FakeAgent.NOW);

    private QuotaAnswer ask(String user) {
        List<Limit> one = List.of(new Limit(new LimitScope.OfApp(APP), 1));
        SessionKey key = new SessionKey(new UserId(user), APP, "default");
        return quotaServer.answer(new QuotaCall.Ask(key, "of " + user, one, false, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void sessions_that_wait_for_users_take_no_users_place() {
        agent.begin(LoadedKeys.of(Role.WARM, APP, "ab", 0), new RequestId("warm"));
        assertThat(ask("ada")).isInstanceOf(QuotaAnswer.Permitted.class);
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.Reached.class);
    }

    @Test
    void a_session_on_a_silent_machine_takes_no_place() {
        agent.begin(new SessionKey(new UserId("ada"), APP, "default"), new RequestId("once"));
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.Reached.class);
        agent.runsAt(agent.current().sessions().keySet().iterator().next(), new NodeName("n2"));
        agent.sees(Members.silent(2, FakeAgent.NOW));
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.Permitted.class);
    }
}
