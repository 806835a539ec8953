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
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.SessionRequest;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

/// What is limited is counted over the whole cluster, at whichever gateway it is asked for.
class LimitsTest {
    private static SessionRequest start(String user, String name, String ticket, boolean waits) {
        SessionKey key = new SessionKey(new UserId(user), PlaceLab.DESK, name);
        return new SessionRequest(key, new RequestId(ticket), Optional.empty(), false, waits);
    }

    private static GroupRules people(Quota quota) {
        return new GroupRules(Map.of("people", new GroupRule(Optional.empty(), Optional.empty(), quota)));
    }

    private static Quota perUser(int most) {
        return new Quota(Optional.of(most), Optional.empty(), Optional.empty());
    }

    private static Quota together(int most) {
        return new Quota(Optional.empty(), Optional.of(most), Optional.empty());
    }

    @Test
    void thirty_begins_of_one_user_at_three_gateways_at_once_make_two_sessions() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20, 20);
                ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            lab.rules = people(perUser(2));
            List<Future<Begun>> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                PlaceLab.Node at = lab.node(1 + i % 3);
                SessionRequest start = start("ada", "s" + i, "r" + i, false);
                answers.add(many.submit(() -> at.placements.start(start)));
            }
            int limited = 0;
            for (Future<Begun> answer : answers) if (answer.get() instanceof Begun.Limited) limited++;
            assertThat(limited).isEqualTo(28);
            assertThat(lab.live()).hasSize(2);
        }
    }

    @Test
    void who_has_all_that_is_allowed_is_told_so_and_begins_when_one_has_ended() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20)) {
            lab.rules = people(perUser(1));
            Session first = ((Begun.Granted) lab.node(1).placements.start(start("ada", "a", "r1", true))).session();
            lab.gossip();
            Begun again = lab.node(2).placements.start(start("ada", "a", "r2", true));
            assertThat(again).as("returning to it").isInstanceOf(Begun.Existing.class);
            Begun second = lab.node(2).placements.start(start("ada", "b", "r3", true));
            assertThat(second)
                    .isInstanceOfSatisfying(
                            Begun.Limited.class,
                            no -> assertThat(no.excess().sentence())
                                    .startsWith("you can run 1 session at a time and already have 1; stop a session"));
            lab.nodes.forEach(node -> node.end(first.id()));
            lab.gossip();
            // what was permitted is given back a moment after its end
            Await.until(
                    "another one begins",
                    () -> lab.node(2).placements.start(start("ada", "b", "r3", true)) instanceof Begun.Granted);
        }
    }

    @Test
    void when_the_weeks_time_is_used_up_nothing_new_begins_until_more_is_granted() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20)) {
            lab.rules = people(new Quota(Optional.empty(), Optional.empty(), Optional.of(Duration.ofHours(10))));
            lab.used.put("ada", Duration.ofHours(9));
            assertThat(lab.node(1).placements.start(start("ada", "a", "r1", true)))
                    .isInstanceOf(Begun.Granted.class);
            lab.gossip();
            lab.used.put("ada", Duration.ofHours(10).plusMinutes(5));
            assertThat(lab.node(2).placements.start(start("ada", "a", "r2", true)))
                    .as("returning to it")
                    .isInstanceOf(Begun.Existing.class);
            Begun.Limited no = (Begun.Limited) lab.node(2).placements.start(start("ada", "b", "r3", true));
            assertThat(no.excess())
                    .isInstanceOfSatisfying(
                            QuotaExceeded.Time.class,
                            time -> assertThat(time.again()).isEqualTo(PlaceLab.WEEK_ENDS));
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
                    .isInstanceOf(Begun.Granted.class);
        }
    }

    @Test
    void where_a_limit_is_shared_one_waits_in_line() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20)) {
            lab.rules = people(together(1));
            Session first = ((Begun.Granted) lab.node(1).placements.start(start("ada", "a", "r1", true))).session();
            lab.gossip();
            Limit limit = new Limit(new LimitScope.OfGroup("people"), 1);
            assertThat(lab.node(2).placements.start(start("ben", "a", "r2", true)))
                    .isEqualTo(new Begun.Waiting(new PlacementStage.AtLimit(limit, 1), QuotaClient.AGAIN));
            assertThat(lab.node(1).placements.start(start("cleo", "a", "r3", true)))
                    .isEqualTo(new Begun.Waiting(new PlacementStage.AtLimit(limit, 2), QuotaClient.AGAIN));
            assertThat(lab.node(1).placements.start(start("dora", "a", "r4", false)))
                    .isInstanceOf(Begun.Full.class);
            lab.nodes.forEach(node -> node.end(first.id()));
            lab.gossip();
            // what was permitted is given back a moment after its end
            Await.until(
                    "ben begins",
                    () -> lab.node(2).placements.start(start("ben", "a", "r2", true)) instanceof Begun.Granted);
            assertThat(place(lab.node(1).placements.start(start("cleo", "a", "r3", true))))
                    .isEqualTo(1);
        }
    }

    @Test
    void who_leaves_the_line_makes_place_at_once() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20)) {
            lab.rules = people(together(1));
            lab.node(1).placements.start(start("ada", "a", "r1", true));
            lab.gossip();
            lab.node(1).placements.start(start("ben", "a", "r2", true));
            SessionRequest cleo = start("cleo", "a", "r3", true);
            assertThat(place(lab.node(2).placements.start(cleo))).isEqualTo(2);
            lab.node(1).placements.callOff(start("ben", "a", "r2", true).key(), new RequestId("r2"));
            Await.until("cleo is next", () -> place(lab.node(2).placements.start(cleo)) == 1);
        }
    }

    private static int place(Begun answer) {
        return ((Begun.Waiting) answer).why().place().orElseThrow();
    }

    /// Nothing begins that nobody has counted; when the others know that it is gone, another one counts.
    @Test
    void while_the_bursar_is_silent_nothing_limited_begins() throws Exception {
        try (PlaceLab lab = new PlaceLab(20, 20, 20)) {
            PlaceLab.Node bursar = null;
            for (PlaceLab.Node node : lab.nodes) {
                node.silent = true;
                lab.rules = people(perUser(1));
                PlaceLab.Node asked = lab.node(node == lab.node(1) ? 2 : 1);
                if (asked.placements.start(start("u" + node.name, "a", "r" + node.name, false))
                        instanceof Begun.Full no) {
                    assertThat(no.shortage())
                            .isEqualTo(node.name + ", the server that enforces session limits, is not responding;"
                                    + " try again in a moment");
                    bursar = node;
                    break;
                }
                node.silent = false;
            }
            assertThat(bursar).isNotNull();
            PlaceLab.Node asked = lab.node(bursar == lab.node(1) ? 2 : 1);
            assertThat(asked.placements.start(start("ada", "a", "r", true)))
                    .isEqualTo(new Begun.Waiting(new PlacementStage.Looking(), Duration.ofSeconds(2)));
            lab.rules = GroupRules.NONE;
            bursar.seen = OtherNode.State.UNREACHABLE;
            lab.gossip();
            lab.rules = people(perUser(1));
            Await.until(
                    "another one counts",
                    () -> asked.placements.start(start("ada", "a", "r", true)) instanceof Begun.Granted);
        }
    }
}
