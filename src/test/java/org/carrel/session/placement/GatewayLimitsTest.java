package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.app.Quota;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

/// Verifies that limits apply to the whole cluster, regardless of which gateway receives the request.
class GatewayLimitsTest {
    private static SessionRequest start(String user, String name, String ticket, boolean waits) {
        SessionKey key = new SessionKey(new UserId(user), PlacementFixture.APP_ID, name);
        return new SessionRequest(key, new RequestId(ticket), Optional.empty(), false, waits);
    }

    private static GroupRules people(Quota quota) {
        return new GroupRules(Map.of("people", new GroupRule(Optional.empty(), Optional.empty(), quota)));
    }

    private static Quota perUser(int maxSessions) {
        return new Quota(Optional.of(maxSessions), Optional.empty(), Optional.empty());
    }

    private static Quota perGroup(int maxSessions) {
        return new Quota(Optional.empty(), Optional.of(maxSessions), Optional.empty());
    }

    @Test
    void thirty_concurrent_starts_at_three_gateways_respect_a_limit_of_two_sessions() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20, 20);
                ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            lab.rules = people(perUser(2));
            List<Future<StartResult>> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                PlacementFixture.Node at = lab.node(1 + i % 3);
                SessionRequest start = start("ada", "s" + i, "r" + i, false);
                answers.add(many.submit(() -> at.placements.start(start)));
            }
            int limited = 0;
            for (Future<StartResult> answer : answers) if (answer.get() instanceof StartResult.Limited) limited++;
            assertThat(limited).isEqualTo(28);
            assertThat(lab.live()).hasSize(2);
        }
    }

    @Test
    void a_user_at_the_session_limit_is_refused_until_a_session_ends() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20)) {
            lab.rules = people(perUser(1));
            Session first =
                    ((StartResult.Granted) lab.node(1).placements.start(start("ada", "a", "r1", true))).session();
            lab.gossip();
            StartResult again = lab.node(2).placements.start(start("ada", "a", "r2", true));
            assertThat(again).as("returning to it").isInstanceOf(StartResult.Existing.class);
            StartResult second = lab.node(2).placements.start(start("ada", "b", "r3", true));
            assertThat(second)
                    .isInstanceOfSatisfying(
                            StartResult.Limited.class,
                            no -> assertThat(no.excess().sentence())
                                    .startsWith("you can run 1 session at a time and already have 1; stop a session"));
            lab.nodes.forEach(node -> node.end(first.id()));
            lab.gossip();
            // The permit is released shortly after the session ends.
            Await.until(
                    "another one begins",
                    () -> lab.node(2).placements.start(start("ada", "b", "r3", true)) instanceof StartResult.Granted);
        }
    }

    @Test
    void an_exhausted_weekly_quota_blocks_new_sessions_until_more_time_is_granted() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20)) {
            lab.rules = people(new Quota(Optional.empty(), Optional.empty(), Optional.of(Duration.ofHours(10))));
            lab.usedThisWeek.put("ada", Duration.ofHours(9));
            assertThat(lab.node(1).placements.start(start("ada", "a", "r1", true)))
                    .isInstanceOf(StartResult.Granted.class);
            lab.gossip();
            lab.usedThisWeek.put("ada", Duration.ofHours(10).plusMinutes(5));
            assertThat(lab.node(2).placements.start(start("ada", "a", "r2", true)))
                    .as("returning to it")
                    .isInstanceOf(StartResult.Existing.class);
            StartResult.Limited no =
                    (StartResult.Limited) lab.node(2).placements.start(start("ada", "b", "r3", true));
            assertThat(no.excess())
                    .isInstanceOfSatisfying(
                            QuotaExceeded.Time.class,
                            time -> assertThat(time.resetsAt()).isEqualTo(PlacementFixture.WEEK_ENDS));
            assertThat(no.excess().sentence())
                    .isEqualTo(
                            "you have used up your weekly time quota: 10 h 5 min of 10 h; wait until it resets on Monday, or"
                                    + " ask an administrator for more time");
            Grant grant = new Grant(
                    "g1",
                    new UserId("ada"),
                    Duration.ofHours(2),
                    0,
                    Instant.now().plusSeconds(3600),
                    "admin");
            lab.grants.add(grant);
            assertThat(lab.node(2).placements.start(start("ada", "b", "r4", true)))
                    .as("after a quota increase")
                    .isInstanceOf(StartResult.Granted.class);
        }
    }

    @Test
    void users_are_queued_when_a_shared_limit_is_reached() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20)) {
            lab.rules = people(perGroup(1));
            Session first =
                    ((StartResult.Granted) lab.node(1).placements.start(start("ada", "a", "r1", true))).session();
            lab.gossip();
            Limit limit = new Limit(new LimitScope.OfGroup("people"), 1);
            assertThat(lab.node(2).placements.start(start("ben", "a", "r2", true)))
                    .isEqualTo(
                            new StartResult.Waiting(new PlacementStage.AtLimit(limit, 1), QuotaClient.POLL_INTERVAL));
            assertThat(lab.node(1).placements.start(start("cleo", "a", "r3", true)))
                    .isEqualTo(
                            new StartResult.Waiting(new PlacementStage.AtLimit(limit, 2), QuotaClient.POLL_INTERVAL));
            assertThat(lab.node(1).placements.start(start("dora", "a", "r4", false)))
                    .isInstanceOf(StartResult.Full.class);
            lab.nodes.forEach(node -> node.end(first.id()));
            lab.gossip();
            // The permit is released shortly after the session ends.
            Await.until(
                    "ben begins",
                    () -> lab.node(2).placements.start(start("ben", "a", "r2", true)) instanceof StartResult.Granted);
            assertThat(queuePosition(lab.node(1).placements.start(start("cleo", "a", "r3", true))))
                    .isEqualTo(1);
        }
    }

    @Test
    void leaving_the_queue_moves_the_next_user_up_immediately() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20)) {
            lab.rules = people(perGroup(1));
            lab.node(1).placements.start(start("ada", "a", "r1", true));
            lab.gossip();
            lab.node(1).placements.start(start("ben", "a", "r2", true));
            SessionRequest cleo = start("cleo", "a", "r3", true);
            assertThat(queuePosition(lab.node(2).placements.start(cleo))).isEqualTo(2);
            lab.node(1).placements.cancelStart(start("ben", "a", "r2", true).key(), new RequestId("r2"));
            Await.until(
                    "cleo is next", () -> queuePosition(lab.node(2).placements.start(cleo)) == 1);
        }
    }

    @Test
    void a_request_that_waits_for_a_limit_can_be_canceled_at_another_gateway() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20)) {
            lab.rules = people(perGroup(1));
            lab.node(1).placements.start(start("ada", "a", "r1", true));
            lab.gossip();
            SessionRequest ben = start("ben", "a", "r2", true);
            lab.node(1).placements.start(ben);
            SessionRequest cleo = start("cleo", "a", "r3", true);
            assertThat(queuePosition(lab.node(2).placements.start(cleo))).isEqualTo(2);
            lab.node(2).placements.cancelStart(ben.key(), ben.ticket());
            Await.until(
                    "cleo is next", () -> queuePosition(lab.node(2).placements.start(cleo)) == 1);
        }
    }

    private static int queuePosition(StartResult answer) {
        return ((StartResult.Waiting) answer).reason().queuePosition().orElseThrow();
    }

    /// No session may start without being counted. Another node takes over as quota server once the cluster knows
    /// that the first is unreachable.
    @Test
    void no_limited_session_starts_while_the_quota_server_is_unreachable() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(20, 20, 20)) {
            PlacementFixture.Node quotaServer = null;
            for (PlacementFixture.Node node : lab.nodes) {
                node.unresponsive = true;
                lab.rules = people(perUser(1));
                PlacementFixture.Node asked = lab.node(node == lab.node(1) ? 2 : 1);
                if (asked.placements.start(start("u" + node.name, "a", "r" + node.name, false))
                        instanceof StartResult.Full no) {
                    assertThat(no.shortage().text())
                            .isEqualTo(node.name + ", the server that enforces session limits, is not responding;"
                                    + " try again in a moment");
                    quotaServer = node;
                    break;
                }
                node.unresponsive = false;
            }
            assertThat(quotaServer).isNotNull();
            PlacementFixture.Node asked = lab.node(quotaServer == lab.node(1) ? 2 : 1);
            assertThat(asked.placements.start(start("ada", "a", "r", true)))
                    .isEqualTo(new StartResult.Waiting(new PlacementStage.Looking(), Duration.ofSeconds(2)));
            lab.rules = GroupRules.NONE;
            quotaServer.reportedState = OtherNode.State.UNREACHABLE;
            lab.gossip();
            lab.rules = people(perUser(1));
            Await.until(
                    "another one counts",
                    () -> asked.placements.start(start("ada", "a", "r", true)) instanceof StartResult.Granted);
        }
    }

    @Test
    void a_request_keeps_its_permit_during_a_long_wait() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1);
                Placements placements = lab.node(1).placements) {
            lab.rules = people(perUser(1));
            placements.start(start("ben", "a", "r0", false));
            lab.gossip();
            for (int i = 0; i < 3; i++) {
                lab.skippedTime = Duration.ofSeconds(15L * i);
                lab.skippedServerTime = Duration.ofSeconds(40L * i);
                assertThat(placements.start(start("ada", "a", "r1", true))).isInstanceOf(StartResult.Waiting.class);
            }
            assertThat(placements.start(start("ada", "b", "r2", false))).isInstanceOf(StartResult.Limited.class);
        }
    }
}
