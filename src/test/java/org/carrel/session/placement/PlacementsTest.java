package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.session.placement.PlaceLab.key;
import static org.carrel.session.placement.PlaceLab.now;
import static org.carrel.session.placement.PlaceLab.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.KeyLock;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Outlook;
import org.carrel.session.SessionRequest;
import org.carrel.support.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlacementsTest {
    private static Session begun(Begun answer) {
        assertThat(answer).isInstanceOf(Begun.Granted.class);
        return ((Begun.Granted) answer).session();
    }

    private static PlacementStage waits(Begun answer) {
        assertThat(answer).isInstanceOf(Begun.Waiting.class);
        return ((Begun.Waiting) answer).why();
    }

    @Test
    void nothing_begins_through_a_node_that_is_no_gateway_by_its_certificate() throws Exception {
        try (PlaceLab lab = new PlaceLab(10)) {
            lab.node(1).gateway = false;
            assertThat(lab.node(1).placements.start(now("ada", "r")))
                    .isInstanceOfSatisfying(
                            Begun.Impossible.class,
                            why -> assertThat(why.why()).contains("a node with the gateway role"));
            assertThat(lab.live()).isEmpty();
            lab.node(1).gateway = true;
            begun(lab.node(1).placements.start(now("ada", "r")));
        }
    }

    @Test
    void sessions_are_spread_whichever_gateway_is_asked() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10, 10)) {
            for (int user = 0; user < 12; user++) {
                begun(lab.node(1 + user % 2).placements.start(now("user" + user, "r" + user)));
                lab.gossip();
            }
            for (PlaceLab.Node node : lab.nodes)
                assertThat(node.live()).as(node.name.value()).hasSize(4);
        }
    }

    @Test
    void a_key_that_is_asked_for_at_all_gateways_at_once_begins_once() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10, 10);
                ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Begun>> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                PlaceLab.Node at = lab.node(1 + i % 3);
                String ticket = "r" + i;
                answers.add(many.submit(() -> at.placements.start(now("ada", ticket))));
            }
            int granted = 0;
            for (Future<Begun> answer : answers) if (answer.get() instanceof Begun.Granted) granted++;
            assertThat(granted).isEqualTo(1);
            assertThat(lab.live()).hasSize(1);
        }
    }

    @Test
    void the_same_request_at_another_gateway_finds_what_it_has_begun() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10)) {
            Session first = begun(lab.node(1).placements.start(now("ada", "r")));
            Begun again = lab.node(2).placements.start(now("ada", "r"));
            assertThat(again).isInstanceOf(Begun.Existing.class);
            assertThat(((Begun.Existing) again).session().id()).isEqualTo(first.id());
        }
    }

    @Test
    void without_room_who_does_not_wait_is_told_what_is_missing_and_leaves_nothing_behind() throws Exception {
        try (PlaceLab lab = new PlaceLab(1, 0)) {
            Session first = begun(lab.node(1).placements.start(now("ada", "a")));
            lab.gossip();
            Begun answer = lab.node(2).placements.start(now("ben", "b"));
            assertThat(answer).isInstanceOf(Begun.Full.class);
            assertThat(((Begun.Full) answer).shortage()).contains("n1 has all 1 session slots in use");
            lab.node(1).end(first.id());
            Await.until("it is over", () -> lab.node(2).placements.size() == 0);
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void who_waits_is_told_the_place_in_line_and_begins_when_there_is_room() throws Exception {
        try (PlaceLab lab = new PlaceLab(1, 0)) {
            Session first = begun(lab.node(1).placements.start(now("ada", "a")));
            lab.gossip();
            assertThat(waits(lab.node(2).placements.start(waiting("ben", "b"))))
                    .isEqualTo(new PlacementStage.InLine(1));
            // the first one stands in line before the second asks
            Await.until(
                    "ben stands in line",
                    () -> lab.node(1)
                            .placements
                            .start(waiting("cleo", "c"))
                            .equals(new Begun.Waiting(new PlacementStage.InLine(2), Duration.ofSeconds(2))));
            lab.node(1).end(first.id());
            Await.until(
                    "ben has begun",
                    () -> lab.node(2).placements.start(waiting("ben", "b")) instanceof Begun.Granted
                            || lab.live().stream().anyMatch(it -> it.key().equals(key("ben"))));
            assertThat(lab.live()).extracting(Session::key).containsExactly(key("ben"));
        }
    }

    @Test
    void who_calls_it_off_begins_nothing() throws Exception {
        try (PlaceLab lab = new PlaceLab(1)) {
            Session first = begun(lab.node(1).placements.start(now("ada", "a")));
            waits(lab.node(1).placements.start(waiting("ben", "b")));
            lab.node(1).placements.callOff(key("ben"), new RequestId("b"));
            Await.until("it is over", () -> lab.node(1).placements.size() == 0);
            lab.node(1).end(first.id());
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void how_a_start_would_go_is_told_and_nothing_is_begun() throws Exception {
        try (PlaceLab lab = new PlaceLab(1)) {
            Placements placements = lab.node(1).placements;
            assertThat(placements.outlook(key("ada"), PlaceLab.APP)).isEqualTo(new Outlook.Room());
            assertThat(lab.live()).isEmpty();
            begun(placements.start(now("ada", "a")));
            lab.gossip();
            assertThat(placements.outlook(key("ben"), PlaceLab.APP)).isEqualTo(new Outlook.Line(1, Optional.empty()));
            App needsGpu = PlaceLab.APP.counting(new Resources(500, PlaceLab.GIB, 1));
            assertThat(placements.outlook(key("ben"), needsGpu))
                    .as("a node that says nothing of GPUs has none")
                    .isInstanceOf(Outlook.Nowhere.class);
            assertThat(placements.isTooLarge(needsGpu)).isTrue();
            assertThat(placements.isTooLarge(PlaceLab.APP)).as("only full").isFalse();
        }
    }

    @Test
    @Tag("slow")
    void a_silent_machine_that_may_have_the_session_is_waited_for_until_the_user_says_elsewhere() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10)) {
            SessionRequest on2 =
                    new SessionRequest(key("ada"), new RequestId("a"), Optional.of(new NodeName("n2")), false, false);
            assertThat(begun(lab.node(1).placements.start(on2)).node().value()).isEqualTo("n2");
            lab.gossip();
            lab.node(2).silent = true;
            lab.node(2).seen = OtherNode.State.UNREACHABLE;
            lab.gossip();
            assertThat(waits(lab.node(1).placements.start(waiting("ada", "b"))))
                    .isEqualTo(new PlacementStage.HolderSilent(List.of(new NodeName("n2"))));
            assertThat(lab.node(1).live()).isEmpty();
            Begun.Full refused = (Begun.Full) lab.node(1).placements.start(now("ada", "c"));
            assertThat(refused.shortage()).contains("n2 may be running this session");
            SessionRequest elsewhere = new SessionRequest(key("ada"), new RequestId("b"), Optional.empty(), true, true);
            assertThat(begun(lab.node(1).placements.start(elsewhere)).node().value())
                    .isEqualTo("n1");
        }
    }

    /// In a burst machines answer later than a start is usually waited for.
    @Test
    @Tag("slow")
    void who_does_not_wait_is_refused_for_no_machine_that_is_up_and_only_late() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            // of one or the other, another machine than the late one has the lock
            List<String> all = List.of("ada", "ben", "cleo", "dana");
            for (String one : all)
                begun(lab.node(1)
                        .placements
                        .start(new SessionRequest(
                                key(one), new RequestId("a"), Optional.of(new NodeName("n2")), false, false)));
            lab.gossip();
            lab.node(2).silent = true;
            List<Future<Begun>> answers = all.stream()
                    .map(one -> users.submit(() -> lab.node(1).placements.start(now(one, "b"))))
                    .toList();
            TimeUnit.SECONDS.sleep(6);
            lab.node(2).silent = false;
            for (Future<Begun> answer : answers) assertThat(answer.get()).isInstanceOf(Begun.Existing.class);
        }
    }

    @Test
    void machines_that_do_not_answer_are_not_called_full() throws Exception {
        try (PlaceLab lab = new PlaceLab(0, 10)) {
            lab.node(2).silent = true;
            Begun answer = lab.node(1).placements.start(waiting("ada", "a"));
            assertThat(waits(answer)).isEqualTo(new PlacementStage.Looking());
            lab.node(2).silent = false;
            Await.until("it has begun", () -> lab.live().size() == 1);
        }
    }

    @Test
    void another_users_session_begins_while_a_machine_is_silent() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10)) {
            lab.node(2).silent = true;
            lab.node(2).seen = OtherNode.State.SUSPECT;
            lab.gossip();
            assertThat(begun(lab.node(1).placements.start(now("ada", "a")))
                            .node()
                            .value())
                    .isEqualTo("n1");
        }
    }

    @Test
    void the_chosen_machine_is_taken_or_none() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 1)) {
            for (String user : List.of("ada", "ben")) {
                Begun answer = lab.node(1)
                        .placements
                        .start(new SessionRequest(
                                key(user), new RequestId(user), Optional.of(new NodeName("n2")), false, false));
                if (user.equals("ada")) assertThat(begun(answer).node().value()).isEqualTo("n2");
                else assertThat(answer).isInstanceOf(Begun.Full.class);
            }
            Begun nowhere = lab.node(1)
                    .placements
                    .start(new SessionRequest(
                            key("cleo"), new RequestId("c"), Optional.of(new NodeName("n9")), false, false));
            assertThat(nowhere).isInstanceOf(Begun.Impossible.class);
            assertThat(((Begun.Impossible) nowhere).why()).contains("is not the selected server");
        }
    }

    @Test
    void what_stands_in_the_way_on_every_machine_is_said_and_not_waited_for() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10)) {
            lab.node(1).obstacle = Optional.of("the disk of n1 is full; make room");
            begun(lab.node(1).placements.start(now("ada", "a")));
            assertThat(lab.node(2).live()).hasSize(1);
            lab.node(2).obstacle = Optional.of("the disk of n2 is full; make room");
            Begun answer = lab.node(1).placements.start(waiting("ben", "b"));
            assertThat(answer).isInstanceOf(Begun.Impossible.class);
            assertThat(((Begun.Impossible) answer).why()).endsWith("is full; make room");
        }
    }

    @Test
    void nothing_begins_where_all_are_drained() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10)) {
            lab.nodes.forEach(PlaceLab.Node::drain);
            lab.gossip();
            assertThat(lab.node(1).placements.start(now("ada", "a"))).isEqualTo(new Begun.Draining());
        }
    }

    @Test
    void nothing_begins_before_the_other_members_are_known() throws Exception {
        try (PlaceLab lab = new PlaceLab(10)) {
            lab.node(1).joined = false;
            assertThat(waits(lab.node(1).placements.start(waiting("ada", "a"))))
                    .isEqualTo(new PlacementStage.Looking());
            assertThat(lab.live()).isEmpty();
            lab.node(1).joined = true;
            Await.until("it begins", () -> lab.live().size() == 1);
        }
    }

    @Test
    void who_does_not_wait_is_answered_when_the_node_has_joined() throws Exception {
        try (PlaceLab lab = new PlaceLab(10);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            lab.node(1).joined = false;
            Future<Begun> answer = users.submit(() -> lab.node(1).placements.start(now("ada", "a")));
            Await.until("it is asked for", () -> lab.node(1).placements.size() == 1);
            lab.node(1).joined = true;
            begun(answer.get());
        }
    }

    @Test
    void a_place_that_is_granted_late_is_its_users_however_many_ask_by_then() throws Exception {
        try (PlaceLab lab = new PlaceLab(1);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            PlaceLab.Node node = lab.node(1);
            CountDownLatch isSilent = new CountDownLatch(1);
            node.delay = call -> {
                try {
                    if (call instanceof PlacementCall.Reserve) isSilent.await();
                    else if (call instanceof PlacementCall.Look look
                            && !look.ask().key().equals(key("ada"))) Thread.sleep(Duration.ofSeconds(5));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            };
            Future<Begun> answer = users.submit(() -> node.placements.start(now("ada", "a")));
            Await.until("the place is taken", () -> lab.live().size() == 1);
            for (int i = 0; i < 60; i++) {
                String user = "u" + i;
                users.submit(() -> node.placements.start(now(user, user)));
            }
            // the turn of the first one ends meanwhile, and it would have to queue behind all others to look again
            Thread.sleep(KeyLock.TOKEN_LIFE);
            isSilent.countDown();
            begun(answer.get());
            users.shutdownNow(); // nobody else is to be waited for
        }
    }

    @Test
    void an_app_that_was_just_added_begins_at_once() throws Exception {
        try (PlaceLab lab = new PlaceLab(10)) {
            lab.apps = List.of();
            assertThat(lab.node(1).placements.start(now("ada", "a"))).isInstanceOf(Begun.Impossible.class);
            lab.apps = List.of(PlaceLab.APP);
            begun(lab.node(1).placements.start(now("ada", "b")));
        }
    }

    @Test
    void an_app_that_needs_a_label_begins_where_it_is() throws Exception {
        try (PlaceLab lab = new PlaceLab(10, 10, 10)) {
            lab.apps = List.of(PlaceLab.APP.needing(Map.of("gpu", "yes")));
            Begun nowhere = lab.node(1).placements.start(now("ada", "a"));
            assertThat(((Begun.Impossible) nowhere).why()).contains("n1 does not have the label gpu=yes");
            lab.node(3).labels = Map.of("gpu", "yes");
            lab.gossip();
            assertThat(begun(lab.node(1).placements.start(now("ada", "b")))
                            .node()
                            .value())
                    .isEqualTo("n3");
        }
    }

    @Test
    void an_app_that_is_not_there_is_said() throws Exception {
        try (PlaceLab lab = new PlaceLab(10)) {
            SessionKey unknown = new SessionKey(key("ada").owner(), new AppId("what"), "default");
            assertThat(lab.node(1).placements.start(SessionRequest.now(unknown, new RequestId("r"))))
                    .isInstanceOf(Begun.Impossible.class);
        }
    }
}
