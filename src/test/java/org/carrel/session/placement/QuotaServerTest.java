package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class QuotaServerTest {
    private static final AppId APP = new AppId("faithful");

    private final FakeAgent agent = FakeAgent.withApps();
    private final QuotaServer quotaServer = new QuotaServer(agent, agent, () -> FakeAgent.NOW);

    private QuotaAnswer ask(String user) {
        List<Limit> one = List.of(new Limit(new LimitScope.OfApp(APP), 1));
        SessionKey key = new SessionKey(new UserId(user), APP, "default");
        return quotaServer.handle(new QuotaCall.Acquire(key, "of " + user, one, false, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void warm_sessions_do_not_count_toward_a_limit() {
        agent.startSession(PreloadedSessionKeys.of(Role.WARM, APP, "ab", 0), new RequestId("warm"));
        assertThat(ask("ada")).isInstanceOf(QuotaAnswer.Permitted.class);
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.LimitReached.class);
    }

    @Test
    void a_session_on_an_unreachable_node_does_not_count_toward_a_limit() {
        agent.startSession(new SessionKey(new UserId("ada"), APP, "default"), new RequestId("once"));
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.LimitReached.class);
        agent.moveTo(agent.current().sessions().keySet().iterator().next(), new NodeName("n2"));
        agent.putMember(TestMembers.unreachable(2, FakeAgent.NOW));
        assertThat(ask("ben")).isInstanceOf(QuotaAnswer.Permitted.class);
    }
}
