package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.session.placement.PlacementFixture.immediateRequest;
import static org.carrel.session.placement.PlacementFixture.key;
import static org.carrel.session.placement.PlacementFixture.waitingRequest;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.KeyLock;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.ServiceScaling;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PlacementsTest {
    private static Session assertStarted(StartResult answer) {
        assertThat(answer).isInstanceOf(StartResult.Granted.class);
        return ((StartResult.Granted) answer).session();
    }

    private static Session startOn(PlacementFixture.Node node, String user) throws InterruptedException {
        return assertStarted(node.placements.start(new SessionRequest(
                PlacementFixture.key(user), new RequestId(user), Optional.of(node.name), false, false)));
    }

    private static PlacementStage assertWaiting(StartResult answer) {
        assertThat(answer).isInstanceOf(StartResult.Waiting.class);
        return ((StartResult.Waiting) answer).reason();
    }

    @Test
    void sessions_services_and_new_homes_avoid_the_nodes_that_lack_packages() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(50, 50, 10)) {
            lab.node(1).readiness = AppReadiness.LACKS_PACKAGES;
            lab.node(2).readiness = AppReadiness.LACKS_PACKAGES;
            lab.gossip();
            NodeName complete = lab.node(3).name;
            KnownNodes nodes = lab.node(1).placements.knownNodes();
            for (String user : List.of("ada", "bob", "eve")) {
                assertThat(assertStarted(lab.node(1).placements.start(immediateRequest(user, user)))
                                .node())
                        .isEqualTo(complete);
                PlacementRequest request = PlacementRequest.of(PlacementFixture.key(user), PlacementFixture.APP);
                assertThat(nodes.newHome(request)).contains(complete);
                assertThat(ServiceScaling.of(nodes, request, Set.of(), 3).candidates())
                        .containsExactly(complete);
            }
        }
    }

    @Test
    void a_guess_about_packages_does_not_block_the_selected_node_or_the_last_node() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(50, 10)) {
            NodeName doubtful = lab.node(2).name;
            lab.node(2).readiness = AppReadiness.LACKS_PACKAGES;
            lab.gossip();
            SessionRequest selected = new SessionRequest(
                    PlacementFixture.key("ada"), new RequestId("a"), Optional.of(doubtful), false, true);
            assertThat(assertStarted(lab.node(1).placements.start(selected)).node())
                    .isEqualTo(doubtful);
            lab.node(1).readiness = AppReadiness.CANNOT_START;
            assertThat(assertStarted(lab.node(1).placements.start(immediateRequest("bob", "b")))
                            .node())
                    .isEqualTo(doubtful);
        }
    }

    @Test
    void a_gateway_offers_an_app_that_only_another_node_can_start() {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            assertThat(lab.node(1).placements.canStartElsewhere(PlacementFixture.APP))
                    .isTrue();
            lab.node(2).readiness = AppReadiness.CANNOT_START;
            lab.gossip();
            assertThat(lab.node(1).placements.canStartElsewhere(PlacementFixture.APP))
                    .isFalse();
        }
    }

    @Test
    void a_node_without_the_gateway_role_cannot_start_sessions() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10)) {
            lab.node(1).gateway = false;
            assertThat(lab.node(1).placements.start(immediateRequest("ada", "r")))
                    .isInstanceOfSatisfying(
                            StartResult.Impossible.class,
                            why -> assertThat(why.reason().text()).contains("a node with the gateway role"));
            assertThat(lab.live()).isEmpty();
            lab.node(1).gateway = true;
            assertStarted(lab.node(1).placements.start(immediateRequest("ada", "r")));
        }
    }

    @Test
    void sessions_are_spread_evenly_regardless_of_the_gateway() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10, 10)) {
            for (int user = 0; user < 12; user++) {
                assertStarted(lab.node(1 + user % 2).placements.start(immediateRequest("user" + user, "r" + user)));
                lab.gossip();
            }
            for (PlacementFixture.Node node : lab.nodes)
                assertThat(node.live()).as(node.name.value()).hasSize(4);
        }
    }

    @Test
    void concurrent_requests_for_one_key_at_all_gateways_start_one_session() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10, 10);
                ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<StartResult>> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                PlacementFixture.Node at = lab.node(1 + i % 3);
                String ticket = "r" + i;
                answers.add(many.submit(() -> at.placements.start(immediateRequest("ada", ticket))));
            }
            int granted = 0;
            for (Future<StartResult> answer : answers) if (answer.get() instanceof StartResult.Granted) granted++;
            assertThat(granted).isEqualTo(1);
            assertThat(lab.live()).hasSize(1);
        }
    }

    @Test
    void a_request_repeated_at_another_gateway_returns_the_existing_session() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "r")));
            StartResult again = lab.node(2).placements.start(immediateRequest("ada", "r"));
            assertThat(again).isInstanceOf(StartResult.Existing.class);
            assertThat(((StartResult.Existing) again).session().id()).isEqualTo(first.id());
        }
    }

    @Test
    void a_non_waiting_request_to_a_full_cluster_reports_the_shortage_and_is_discarded() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            lab.gossip();
            StartResult answer = lab.node(2).placements.start(immediateRequest("ben", "b"));
            assertThat(answer).isInstanceOf(StartResult.Full.class);
            assertThat(((StartResult.Full) answer).shortage().text()).contains("n1 has all 1 session slots in use");
            lab.node(1).end(first.id());
            Await.until("it is over", () -> lab.node(2).placements.size() == 0);
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void a_waiting_request_gets_its_queue_position_and_starts_when_a_slot_is_free() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            lab.gossip();
            assertThat(assertWaiting(lab.node(2).placements.start(waitingRequest("ben", "b"))))
                    .isEqualTo(new PlacementStage.Queued(1));
            // Retry until the first request is in the queue ahead of the second.
            Await.until(
                    "ben stands in line",
                    () -> lab.node(1)
                            .placements
                            .start(waitingRequest("cleo", "c"))
                            .equals(new StartResult.Waiting(new PlacementStage.Queued(2), Duration.ofSeconds(2))));
            lab.node(1).end(first.id());
            Await.until(
                    "ben has begun",
                    () -> lab.node(2).placements.start(waitingRequest("ben", "b")) instanceof StartResult.Granted
                            || lab.live().stream().anyMatch(it -> it.key().equals(key("ben"))));
            assertThat(lab.live()).extracting(Session::key).containsExactly(key("ben"));
        }
    }

    @Test
    void a_session_that_started_between_two_polls_is_reported_as_new_without_asking_the_nodes() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session session = startBetweenPolls(lab);
            lab.node(1).unresponsive = true;
            assertThat(assertStarted(lab.node(2).placements.start(waitingRequest("ben", "b")))
                            .id())
                    .isEqualTo(session.id());
            lab.node(1).unresponsive = false;
            assertThat(lab.node(2).placements.start(waitingRequest("ben", "b")))
                    .isInstanceOf(StartResult.Existing.class);
        }
    }

    @Test
    void a_session_that_started_and_ended_between_two_polls_is_not_reported_as_new() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session ended = startBetweenPolls(lab);
            lab.node(1).end(ended.id());
            lab.gossip();
            assertThat(lab.node(2).placements.start(waitingRequest("ben", "b")))
                    .matches(it -> !(it instanceof StartResult.Granted(var session)
                            && session.id().equals(ended.id())));
        }
    }

    /// Queues ben's ticket `b` at the second node, and returns the session that starts before he asks again.
    private static Session startBetweenPolls(PlacementFixture lab) throws Exception {
        Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
        lab.gossip();
        assertWaiting(lab.node(2).placements.start(waitingRequest("ben", "b")));
        lab.node(1).end(first.id());
        Await.until("the placement has finished", () -> lab.node(2).placements.size() == 0);
        return lab.live().getFirst();
    }

    @Test
    void a_cancelled_request_starts_no_session() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1)) {
            Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            assertWaiting(lab.node(1).placements.start(waitingRequest("ben", "b")));
            lab.node(1).placements.cancelStart(key("ben"), new RequestId("b"));
            Await.until("it is over", () -> lab.node(1).placements.size() == 0);
            lab.node(1).end(first.id());
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void a_request_can_be_canceled_at_another_gateway() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session first = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            lab.gossip();
            assertWaiting(lab.node(2).placements.start(waitingRequest("ben", "b")));
            lab.node(1).placements.cancelStart(key("ben"), new RequestId("b"));
            lab.node(1).end(first.id());
            Await.until("the placement has ended", () -> lab.node(2).placements.size() == 0);
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void a_late_cancellation_leaves_the_session_running() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 0)) {
            Session session = assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            lab.gossip();
            lab.node(2).placements.cancelStart(key("ada"), new RequestId("a"));
            assertThat(lab.live()).map(Session::state).containsExactly(session.state());
        }
    }

    @Test
    void predicts_the_result_of_a_start_without_starting_a_session() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1)) {
            Placements placements = lab.node(1).placements;
            assertThat(placements.outlook(key("ada"), PlacementFixture.APP)).isEqualTo(new StartOutlook.Available());
            assertThat(lab.live()).isEmpty();
            assertStarted(placements.start(immediateRequest("ada", "a")));
            lab.gossip();
            assertThat(placements.outlook(key("ben"), PlacementFixture.APP))
                    .isEqualTo(new StartOutlook.Queued(1, Optional.empty()));
            App needsGpu = PlacementFixture.APP.withDemand(new Resources(500, PlacementFixture.GIB, 1));
            assertThat(placements.outlook(key("ben"), needsGpu))
                    .as("a node that says nothing of GPUs has none")
                    .isInstanceOf(StartOutlook.Nowhere.class);
            assertThat(placements.isTooLarge(needsGpu)).isTrue();
            assertThat(placements.isTooLarge(PlacementFixture.APP))
                    .as("only full")
                    .isFalse();
        }
    }

    @Test
    @Tag("slow")
    void waits_for_an_unreachable_node_that_may_have_the_session_until_the_user_overrides() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            SessionRequest on2 =
                    new SessionRequest(key("ada"), new RequestId("a"), Optional.of(new NodeName("n2")), false, false);
            assertThat(assertStarted(lab.node(1).placements.start(on2)).node().value())
                    .isEqualTo("n2");
            lab.gossip();
            lab.node(2).unresponsive = true;
            lab.node(2).reportedState = OtherNode.State.UNREACHABLE;
            lab.gossip();
            assertThat(assertWaiting(lab.node(1).placements.start(waitingRequest("ada", "b"))))
                    .isEqualTo(new PlacementStage.HolderUnresponsive(List.of(new NodeName("n2"))));
            assertThat(lab.node(1).live()).isEmpty();
            StartResult.Full refused = (StartResult.Full) lab.node(1).placements.start(immediateRequest("ada", "c"));
            assertThat(refused.shortage().text()).contains("n2 may be running this session");
            SessionRequest elsewhere = new SessionRequest(key("ada"), new RequestId("b"), Optional.empty(), true, true);
            assertThat(assertStarted(lab.node(1).placements.start(elsewhere))
                            .node()
                            .value())
                    .isEqualTo("n1");
        }
    }

    /// During a burst, nodes may take longer to respond than the normal timeout for a start.
    @Test
    @Tag("slow")
    void a_non_waiting_request_is_not_refused_because_a_live_node_is_slow() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            // With several users, at least one key lock is on a node other than the slow one.
            List<String> all = List.of("ada", "ben", "cleo", "dana");
            for (String one : all)
                assertStarted(lab.node(1)
                        .placements
                        .start(new SessionRequest(
                                key(one), new RequestId("a"), Optional.of(new NodeName("n2")), false, false)));
            lab.gossip();
            lab.node(2).unresponsive = true;
            List<Future<StartResult>> answers = all.stream()
                    .map(one -> users.submit(() -> lab.node(1).placements.start(immediateRequest(one, "b"))))
                    .toList();
            TimeUnit.SECONDS.sleep(6);
            lab.node(2).unresponsive = false;
            for (Future<StartResult> answer : answers)
                assertThat(answer.get()).isInstanceOf(StartResult.Existing.class);
        }
    }

    @Test
    void unresponsive_nodes_are_not_reported_as_full() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(0, 10)) {
            lab.node(2).unresponsive = true;
            StartResult answer = lab.node(1).placements.start(waitingRequest("ada", "a"));
            assertThat(assertWaiting(answer)).isEqualTo(new PlacementStage.Looking());
            lab.node(2).unresponsive = false;
            Await.until("it has begun", () -> lab.live().size() == 1);
        }
    }

    @Test
    void an_unrelated_session_starts_while_a_node_is_unresponsive() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            lab.node(2).unresponsive = true;
            lab.node(2).reportedState = OtherNode.State.SUSPECT;
            lab.gossip();
            assertThat(assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")))
                            .node()
                            .value())
                    .isEqualTo("n1");
        }
    }

    @Test
    void a_request_for_a_specific_node_never_uses_another_node() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 1)) {
            for (String user : List.of("ada", "ben")) {
                StartResult answer = lab.node(1)
                        .placements
                        .start(new SessionRequest(
                                key(user), new RequestId(user), Optional.of(new NodeName("n2")), false, false));
                if (user.equals("ada"))
                    assertThat(assertStarted(answer).node().value()).isEqualTo("n2");
                else assertThat(answer).isInstanceOf(StartResult.Full.class);
            }
            StartResult nowhere = lab.node(1)
                    .placements
                    .start(new SessionRequest(
                            key("cleo"), new RequestId("c"), Optional.of(new NodeName("n9")), false, false));
            assertThat(nowhere).isInstanceOf(StartResult.Impossible.class);
            assertThat(((StartResult.Impossible) nowhere).reason().text()).contains("is not the selected server");
        }
    }

    @Test
    void a_problem_on_every_node_is_reported_without_waiting() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            lab.node(1).problem = Optional.of("the disk of n1 is full; make room");
            assertStarted(lab.node(1).placements.start(immediateRequest("ada", "a")));
            assertThat(lab.node(2).live()).hasSize(1);
            lab.node(2).problem = Optional.of("the disk of n2 is full; make room");
            StartResult answer = lab.node(1).placements.start(waitingRequest("ben", "b"));
            assertThat(answer).isInstanceOf(StartResult.Impossible.class);
            assertThat(((StartResult.Impossible) answer).reason().text()).endsWith("is full; make room");
        }
    }

    @Test
    void no_session_starts_when_all_nodes_are_draining() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10)) {
            lab.nodes.forEach(PlacementFixture.Node::drain);
            lab.gossip();
            assertThat(lab.node(1).placements.start(immediateRequest("ada", "a")))
                    .isEqualTo(new StartResult.Draining());
        }
    }

    @Test
    void no_session_starts_before_the_node_has_joined_the_cluster() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10)) {
            lab.node(1).joined = false;
            assertThat(assertWaiting(lab.node(1).placements.start(waitingRequest("ada", "a"))))
                    .isEqualTo(new PlacementStage.Looking());
            assertThat(lab.live()).isEmpty();
            lab.node(1).joined = true;
            Await.until("it begins", () -> lab.live().size() == 1);
        }
    }

    @Test
    void a_non_waiting_request_completes_once_the_node_has_joined() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            lab.node(1).joined = false;
            Future<StartResult> answer =
                    users.submit(() -> lab.node(1).placements.start(immediateRequest("ada", "a")));
            Await.until("it is asked for", () -> lab.node(1).placements.size() == 1);
            lab.node(1).joined = true;
            assertStarted(answer.get());
        }
    }

    @Test
    void a_late_reservation_is_kept_even_if_many_other_requests_have_arrived() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1);
                ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            PlacementFixture.Node node = lab.node(1);
            CountDownLatch mayRespond = new CountDownLatch(1);
            node.delay = call -> {
                try {
                    if (call instanceof PlacementCall.Reserve) mayRespond.await();
                    else if (call instanceof PlacementCall.Query look
                            && !look.query().key().equals(key("ada"))) Thread.sleep(Duration.ofSeconds(5));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            };
            Future<StartResult> answer = users.submit(() -> node.placements.start(immediateRequest("ada", "a")));
            Await.until("the place is taken", () -> lab.live().size() == 1);
            for (int i = 0; i < 60; i++) {
                String user = "u" + i;
                users.submit(() -> node.placements.start(immediateRequest(user, user)));
            }
            // The first request's key lock expires during this sleep. A retry would have to queue behind all other
            // requests.
            Thread.sleep(KeyLock.TOKEN_TTL);
            mayRespond.countDown();
            assertStarted(answer.get());
            users.shutdownNow(); // The test does not wait for the other requests.
        }
    }

    @Test
    void a_newly_added_app_can_start_immediately() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10)) {
            lab.apps = List.of();
            assertThat(lab.node(1).placements.start(immediateRequest("ada", "a")))
                    .isInstanceOf(StartResult.Impossible.class);
            lab.apps = List.of(PlacementFixture.APP);
            assertStarted(lab.node(1).placements.start(immediateRequest("ada", "b")));
        }
    }

    @Test
    void an_app_that_requires_a_label_starts_on_a_node_with_that_label() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10, 10, 10)) {
            lab.apps = List.of(PlacementFixture.APP.withNeeds(Map.of("gpu", "yes")));
            StartResult nowhere = lab.node(1).placements.start(immediateRequest("ada", "a"));
            assertThat(((StartResult.Impossible) nowhere).reason().text())
                    .contains("n1 does not have the label gpu=yes");
            lab.node(3).labels = Map.of("gpu", "yes");
            lab.gossip();
            assertThat(assertStarted(lab.node(1).placements.start(immediateRequest("ada", "b")))
                            .node()
                            .value())
                    .isEqualTo("n3");
        }
    }

    @Test
    void rejects_an_unknown_app() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(10)) {
            SessionKey unknown = new SessionKey(key("ada").owner(), new AppId("what"), "default");
            assertThat(lab.node(1).placements.start(SessionRequest.now(unknown, new RequestId("r"))))
                    .isInstanceOf(StartResult.Impossible.class);
        }
    }

    @Test
    void a_refused_start_asks_a_node_with_sleepers_for_room_until_it_is_served() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(1, 1)) {
            Placements placements = lab.node(1).placements;
            lab.node(2).makeExpendable(startOn(lab.node(2), "ada").id());
            startOn(lab.node(2), "ben");
            Session other = startOn(lab.node(1), "cy");
            lab.gossip();
            assertThat(placements.start(immediateRequest("dan", "first"))).isInstanceOf(StartResult.Full.class);
            Await.until("the placement has ended", () -> placements.size() == 0);
            Await.until(
                    "n2 knows the demand", () -> lab.node(2).waitingCharges().size() == 1);
            SessionKey another = new SessionKey(PlacementFixture.key("dan").owner(), PlacementFixture.APP_ID, "other");
            // The user already has an entry, so this request leaves none behind.
            assertThat(placements.start(SessionRequest.now(another, new RequestId("other"))))
                    .isInstanceOf(StartResult.Full.class);
            Await.until("the placement has ended", () -> placements.size() == 0);

            lab.node(1).end(other.id());
            lab.gossip();
            assertStarted(placements.start(immediateRequest("dan", "second")));
            Await.until(
                    "n2 forgets the demand", () -> lab.node(2).waitingCharges().isEmpty());
        }
    }

    @Test
    void a_refusal_is_logged_unless_the_start_was_early() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Placement.class);
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
        try (PlacementFixture lab = new PlacementFixture(1)) {
            lab.node(1).problem = Optional.of("no spare capacity");
            Purpose early = new Purpose.Early(PlacementFixture.WEEK_ENDS);
            lab.node(1)
                    .placements
                    .start(new SessionRequest(
                            PlacementFixture.key("early"),
                            new RequestId("a"),
                            Optional.empty(),
                            Selection.NONE,
                            false,
                            false,
                            early));
            lab.node(1).placements.start(immediateRequest("ordinary", "b"));
            assertThat(lines).anyMatch(it -> it.contains("user=ordinary")).noneMatch(it -> it.contains("user=early"));
        } finally {
            logger.setLevel(null);
            logger.detachAppender(appender);
        }
    }
}
