package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.app.Quota;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests start requests that arrive before the gateway knows the node that they need.
class EarlyStartRequestsTest {
    private final PlacementFixture lab = new PlacementFixture(10, 10, 10);
    private final PlacementFixture.Node gateway = lab.node(2);
    private final PlacementFixture.Node restarted = lab.node(3);

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void a_start_waits_for_the_selected_node_to_rejoin() throws Exception {
        rejoinAfterWait();
        assertThat(startOn(restarted)).isInstanceOf(StartResult.Granted.class);
    }

    @Test
    void a_start_does_not_wait_again_after_its_wait_has_timed_out() throws Exception {
        rejoinAfterWait();
        lab.joins.afterWait(() -> {
            lab.skippedTime = JoinWait.TIMEOUT;
            rejoinAfterWait();
        });
        assertFailsAtOnce(restarted, "n3 is not responding");
    }

    @Test
    void a_start_beyond_the_limit_of_waiters_does_not_wait() throws Exception {
        int waiters = 0;
        while (gateway.joinWait.tryAddWaiter()) waiters++;
        assertThat(waiters).isPositive();
        rejoinAfterWait();
        assertFailsAtOnce(restarted, "n3 is not responding");
    }

    @Test
    void a_start_does_not_wait_for_a_joining_node_if_another_node_is_eligible() throws Exception {
        rejoinAfterWait();
        assertThat(gateway.placements.start(PlacementFixture.immediateRequest("ada", "a")))
                .isInstanceOf(StartResult.Granted.class);
        assertThat(lab.joins.hasWaited()).isFalse();
    }

    @Test
    void a_start_on_a_draining_node_fails_at_once_while_another_node_joins() throws Exception {
        lab.node(1).drain();
        rejoinAfterWait();
        assertFailsAtOnce(lab.node(1), "n1 is being drained");
    }

    @Test
    void a_start_on_an_unreachable_node_fails_at_once() throws Exception {
        rejoinAfterWait();
        lab.joins.connections.clear();
        assertFailsAtOnce(restarted, "n3 is not responding");
    }

    @Test
    void a_start_waits_for_the_announcement_of_an_app_that_the_node_already_has() throws Exception {
        announceAppAfterWait();
        assertThat(startOn(restarted)).isInstanceOf(StartResult.Granted.class);
    }

    @Test
    void a_start_fails_at_once_if_the_node_really_lacks_the_app() throws Exception {
        announceAppAfterWait();
        restarted.problem = Optional.of("app desk was not found");
        assertFailsAtOnce(restarted, "n3 does not have desk");
    }

    @Test
    void a_start_under_a_limit_waits_until_the_gateway_has_joined() throws Exception {
        limitSessions();
        gateway.joinsAfterChecks.set(4);
        assertThat(startOn(gateway)).isInstanceOf(StartResult.Granted.class);
    }

    @Test
    void a_quota_server_that_has_just_started_is_asked_again() throws Exception {
        limitSessions();
        PlacementFixture.Node quotaServer = lab.node(1);
        quotaServer.unresponsive = true;
        lab.joins.connections.put(quotaServer.id, Duration.ZERO);
        lab.joins.afterChecks(1, () -> quotaServer.unresponsive = false);
        assertThat(startOn(gateway)).isInstanceOf(StartResult.Granted.class);
    }

    private void rejoinAfterWait() {
        restarted.reportedState = State.UNREACHABLE;
        lab.gossip();
        lab.joins.connections.put(restarted.id, Duration.ZERO);
        lab.joins.afterWait(() -> {
            restarted.reportedState = State.UP;
            lab.gossip();
        });
    }

    private void announceAppAfterWait() {
        restarted.readiness = AppReadiness.CANNOT_START;
        lab.gossip();
        restarted.readiness = AppReadiness.READY;
        lab.joins.afterWait(lab::gossip);
    }

    private void limitSessions() {
        Quota quota = new Quota(Optional.of(2), Optional.empty(), Optional.empty());
        lab.rules = new GroupRules(Map.of("people", new GroupRule(Optional.empty(), Optional.empty(), quota)));
    }

    private void assertFailsAtOnce(PlacementFixture.Node node, String reason) throws InterruptedException {
        assertThat(startOn(node))
                .isInstanceOfSatisfying(
                        StartResult.Impossible.class,
                        it -> assertThat(it.reason().text()).contains(reason));
        assertThat(lab.joins.hasWaited()).isFalse();
    }

    private StartResult startOn(PlacementFixture.Node node) throws InterruptedException {
        return gateway.placements.start(new SessionRequest(
                PlacementFixture.key("ada"), new RequestId("a"), Optional.of(node.name), false, false));
    }
}
