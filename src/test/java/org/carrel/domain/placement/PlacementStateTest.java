package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;

class PlacementStateTest {
    private static final PlacementRequest REQUEST =
            PlacementRequest.of(KnownNodeFixtures.key("ada"), KnownNodeFixtures.DEMAND);
    private final PlacementCluster cluster = new PlacementCluster(8, 8, 8, 8, 8);

    @Test
    void places_a_session_on_the_emptiest_of_the_first_three_candidates() {
        List<NodeName> order = cluster.knownNodes.candidates(REQUEST);
        cluster.start(order.get(0), "x1");
        cluster.start(order.get(0), "x2");
        cluster.start(order.get(1), "x3");
        cluster.start(order.get(2), "x4");
        cluster.start(order.get(2), "x5");
        PlacementOutcome.Placed placed = cluster.place("ada", "c").run().placed();
        assertThat(placed.node()).isEqualTo(order.get(1));
        assertThat(placed.isNew()).isTrue();
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void prefers_a_node_with_a_warm_session_to_an_emptier_node() {
        for (NodeName node : cluster.knownNodes.candidates(REQUEST)) {
            PlacementCluster other = new PlacementCluster(8, 8, 8, 8, 8);
            other.start(node, "x1");
            Session warm = other.warm(node);
            assertThat(other.place("ada", "c").run().placed().session().id()).isEqualTo(warm.id());
        }
    }

    @Test
    void when_the_first_three_are_full_the_next_three_are_taken() {
        List<NodeName> order = cluster.knownNodes.candidates(REQUEST);
        cluster.fill(order.get(0).value(), order.get(1).value(), order.get(2).value());
        assertThat(cluster.place("ada", "c").run().placed().node()).isIn(order.get(3), order.get(4));
    }

    @Test
    void a_live_session_is_found_wherever_it_is() {
        NodeName last = cluster.knownNodes.candidates(REQUEST).getLast();
        var session = cluster.start(last, "ada").orElseThrow();
        PlacementOutcome.Placed placed = cluster.place("ada", "c").run().placed();
        assertThat(placed).isEqualTo(new PlacementOutcome.Placed(last, session, false));
    }

    @Test
    void finds_an_existing_session_on_a_draining_node() {
        NodeName last = cluster.knownNodes.candidates(REQUEST).getLast();
        cluster.start(last, "ada");
        cluster.on(last, new NodeEvent.Drain(true));
        cluster.replace(KnownNodeFixtures.draining(KnownNodeFixtures.member(last.value(), 8)));
        assertThat(cluster.place("ada", "c").run().placed().node()).isEqualTo(last);
    }

    @Test
    void concurrent_requests_at_two_gateways_get_the_same_session() {
        PlacementCluster.PlacementRun first = cluster.place("ada", "c1");
        PlacementCluster.PlacementRun second = cluster.place("ada", "c2");
        first.deliverOne();
        second.deliverAll();
        first.run();
        second.run();
        assertThat(second.placed().session().id())
                .isEqualTo(first.placed().session().id());
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void two_requests_start_one_session_even_with_different_lock_servers() {
        // The two gateways have different member lists, so they choose different lock servers.
        NodeName lockServer = cluster.lockServerOf("ada");
        PlacementCluster.PlacementRun first = cluster.place("ada", "c1");
        cluster.replace(KnownNodeFixtures.since(KnownNodeFixtures.member(lockServer.value(), 8), cluster.now));
        PlacementCluster.PlacementRun second = cluster.place("ada", "c2");
        // Deliver the calls of the two placements alternately.
        for (int i = 0; i < 400; i++) {
            for (PlacementCluster.PlacementRun placement : List.of(first, second)) {
                if (!placement.outbox.isEmpty()) placement.deliverOne();
                else placement.on(new PlacementEvent.Tick());
            }
            cluster.now = cluster.now.plusMillis(5);
        }
        assertThat(first.placed().session().id())
                .isEqualTo(second.placed().session().id());
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void waits_for_unreachable_nodes_if_another_lock_server_recently_issued_a_token() {
        NodeName holder = cluster.place("ada", "c1").run().placed().node();
        NodeName lockServer = cluster.lockServerOf("ada");
        // The second gateway does not know about the session yet, and uses a different lock server.
        cluster.replace(KnownNodeFixtures.since(KnownNodeFixtures.member(lockServer.value(), 8), cluster.now));
        cluster.unreachable.add(holder);
        PlacementCluster.PlacementRun second = cluster.place("ada", "c2").runFor(Duration.ofSeconds(5));
        assertThat(second.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(holder)));
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
        cluster.unreachable.clear();
        assertThat(second.runFor(Duration.ofSeconds(1)).placed().isNew()).isFalse();
    }

    @Test
    void starts_nothing_if_a_majority_of_the_nodes_believed_to_be_up_do_not_respond() {
        PlacementCluster three = new PlacementCluster(8, 8, 8);
        NodeName reachable = three.lockServerOf("ada");
        three.nodes.keySet().stream().filter(node -> !node.equals(reachable)).forEach(three.unreachable::add);
        PlacementCluster.PlacementRun placement = three.place("ada", "c").runFor(Duration.ofSeconds(5));
        assertThat(placement.stage())
                .isEqualTo(new PlacementStage.HolderUnresponsive(List.copyOf(three.unreachable).stream()
                        .sorted(Comparator.comparing(NodeName::value))
                        .toList()));
        for (NodeName node : three.unreachable)
            three.replace(
                    KnownNodeFixtures.withReach(KnownNodeFixtures.member(node.value(), 8), KnownNode.Reach.SUSPECT));
        placement.on(new PlacementEvent.MembersChanged(three.knownNodes));
        assertThat(placement.runFor(Duration.ofSeconds(2)).placed().node()).isEqualTo(reachable);
    }

    @Test
    void waits_for_an_unreachable_node_that_reportedly_has_the_session() {
        NodeName holder = new NodeName("n3");
        cluster.start(holder, "ada");
        cluster.replace(KnownNodeFixtures.withSession(
                KnownNodeFixtures.withReach(KnownNodeFixtures.member("n3", 8), KnownNode.Reach.UNREACHABLE),
                REQUEST.key()));
        cluster.unreachable.add(holder);
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c").runFor(Duration.ofSeconds(5));
        assertThat(placement.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(holder)));
        cluster.unreachable.clear();
        assertThat(placement.runFor(Duration.ofSeconds(1)).placed().node()).isEqualTo(holder);
    }

    @Test
    void the_user_can_choose_to_start_on_another_node() {
        NodeName holder = new NodeName("n3");
        cluster.replace(KnownNodeFixtures.withSession(
                KnownNodeFixtures.withReach(KnownNodeFixtures.member("n3", 8), KnownNode.Reach.UNREACHABLE),
                REQUEST.key()));
        cluster.unreachable.add(holder);
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c").runFor(Duration.ofSeconds(5));
        placement.on(new PlacementEvent.StartElsewhere());
        assertThat(placement.runFor(Duration.ofSeconds(1)).placed().node()).isNotEqualTo(holder);
    }

    @Test
    void an_unreachable_node_without_the_session_only_delays_placement() {
        cluster.unreachable.add(nodeOtherThanLockServer());
        assertThat(cluster.place("ada", "c")
                        .runFor(Duration.ofSeconds(1))
                        .placed()
                        .isNew())
                .isTrue();
    }

    @Test
    void the_timeout_grows_if_nodes_respond_slowly() {
        PlacementCluster.PlacementRun placement =
                cluster.place("ada", "c").runSlowly(Duration.ofMillis(700), Duration.ofSeconds(6));
        assertThat(placement.placed().isNew()).isTrue();
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void waits_for_unreachable_nodes_after_a_gateway_failed_during_placement() {
        cluster.place("ada", "c1").deliverAll();
        NodeName unreachable = nodeOtherThanLockServer();
        cluster.unreachable.add(unreachable);
        PlacementCluster.PlacementRun second = cluster.place("ada", "c2").runFor(Duration.ofSeconds(5));
        if (cluster.live(REQUEST.key()) == 0)
            assertThat(second.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(unreachable)));
    }

    @Test
    void an_unanswered_reservation_prevents_reservations_on_other_nodes() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c");
        while (!(placement.outbox.peek() instanceof PlacementState.Send(var to, PlacementCall.Reserve reserve)))
            placement.deliverOne();
        NodeName at = placement.outbox.peek().to();
        cluster.responsesLost.add(at);
        placement.runFor(Duration.ofSeconds(6));
        assertThat(placement.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(at)));
        assertThat(reserved()).containsExactly(at);
        cluster.responsesLost.clear();
        assertThat(placement.runFor(Duration.ofSeconds(1)).placed().node()).isEqualTo(at);
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void accepts_a_reservation_that_is_granted_after_its_token_expired() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c");
        while (!(placement.outbox.peek() instanceof PlacementState.Send(var to, PlacementCall.Reserve reserve)))
            placement.deliverOne();
        PlacementState.Send late = placement.outbox.remove();
        PlacementReply granted = cluster.reply(late);
        cluster.now = cluster.now.plus(KeyLock.TOKEN_TTL);
        placement.on(new PlacementEvent.Tick());
        assertThat(placement.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(late.to())));
        placement.on(new PlacementEvent.ReplyReceived(late.to(), late.call(), granted));
        assertThat(placement.placed().isNew()).isTrue();
        placement.run();
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void queries_a_node_again_if_it_restarts_before_the_reservation() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c");
        while (!(placement.outbox.peek() instanceof PlacementState.Send(var to, PlacementCall.Reserve reserve)))
            placement.deliverOne();
        cluster.restart(placement.outbox.peek().to().value());
        placement.run();
        assertThat(placement.placed().isNew()).isTrue();
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void users_are_queued_and_see_their_position_when_all_nodes_are_full() {
        cluster.fill("n1", "n2", "n3", "n4", "n5");
        PlacementCluster.PlacementRun ada = cluster.place("ada", "c1").runFor(Duration.ofSeconds(1));
        PlacementCluster.PlacementRun ben = cluster.place("ben", "c2");
        ben.runFor(Duration.ofMillis(200));
        assertThat(ada.stage()).isEqualTo(new PlacementStage.Queued(1));
        assertThat(ben.stage()).isEqualTo(new PlacementStage.Queued(2));
        cluster.end("n4");
        ben.runFor(Duration.ofMillis(300));
        ada.runFor(Duration.ofMillis(500));
        assertThat(ada.placed().node()).isEqualTo(new NodeName("n4"));
        ben.runFor(Duration.ofMillis(500));
        assertThat(ben.stage()).isEqualTo(new PlacementStage.Queued(1));
    }

    @Test
    void a_queued_request_retries_immediately_when_capacity_is_reported() {
        cluster.fill("n1", "n2", "n3", "n4", "n5");
        for (int i = 1; i <= 5; i++)
            cluster.replace(new KnownNode(
                    new NodeName("n" + i),
                    KnownNode.Reach.UP,
                    KnownNodeFixtures.LONG_AGO,
                    false,
                    Set.of(KnownNodeFixtures.APP_ID),
                    java.util.Map.of(),
                    KnownNodeFixtures.load(8, 8),
                    Optional.of(Set.of())));
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c").run();
        cluster.end("n2");
        cluster.replace(KnownNodeFixtures.member("n2", 8));
        placement.on(new PlacementEvent.MembersChanged(cluster.knownNodes));
        placement.deliverAll();
        assertThat(placement.placed().node()).isEqualTo(new NodeName("n2"));
    }

    @Test
    void a_queued_request_expires_unless_it_is_renewed() {
        cluster.fill("n1", "n2", "n3", "n4", "n5");
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c").runFor(Duration.ofSeconds(40));
        placement.on(new PlacementEvent.Renew());
        placement.runFor(Duration.ofSeconds(59));
        assertThat(placement.stage()).isInstanceOf(PlacementStage.Queued.class);
        placement.runFor(Duration.ofSeconds(2));
        assertThat(((PlacementStage.Finished) placement.stage()).outcome())
                .isInstanceOf(PlacementOutcome.Abandoned.class);
        assertThat(placement.placing.isDone()).isTrue();
    }

    @Test
    void canceling_at_any_step_leaves_nothing_behind() {
        for (int steps = 0; steps < 30; steps++) {
            PlacementCluster fresh = new PlacementCluster(8, 8, 8);
            PlacementCluster.PlacementRun placement = fresh.place("ada", "c");
            for (int i = 0; i < steps && !placement.outbox.isEmpty(); i++) placement.deliverOne();
            placement.on(new PlacementEvent.Cancel());
            boolean wasPlaced =
                    ((PlacementStage.Finished) placement.stage()).outcome() instanceof PlacementOutcome.Placed;
            placement.runFor(Duration.ofSeconds(1));
            if (!wasPlaced)
                for (var state : fresh.nodes.values())
                    for (var session : state.sessions())
                        fresh.on(
                                session.node(),
                                new NodeEvent.LaunchFailed(session.id(), End.Lost.because(Message.plain("test"))));
            assertThat(fresh.live(REQUEST.key())).as("after %d calls", steps).isEqualTo(wasPlaced ? 1 : 0);
            assertThat(placement.placing.isDone()).isTrue();
        }
    }

    @Test
    void a_lock_granted_after_cancellation_is_released() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c1");
        placement.on(new PlacementEvent.Cancel());
        placement.runFor(Duration.ofMillis(300));
        assertThat(placement.placing.isDone()).isTrue();
        assertThat(cluster.place("ada", "c2").run().placed().isNew()).isTrue();
        assertThat(Duration.between(KnownNodeFixtures.NOW, cluster.now)).isLessThan(KeyLock.TOKEN_TTL);
    }

    @Test
    void a_late_reservation_of_a_canceled_request_starts_nothing() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c");
        while (!(placement.outbox.peek() instanceof PlacementState.Send(var to, PlacementCall.Reserve reserve)))
            placement.deliverOne();
        PlacementState.Send late = placement.outbox.remove();
        placement.on(new PlacementEvent.Cancel());
        placement.deliverAll();
        cluster.reply(late);
        assertThat(cluster.live(REQUEST.key())).isZero();
    }

    @Test
    void a_duplicate_of_a_rejected_reservation_starts_nothing() {
        PlacementCluster.PlacementRun placement = cluster.place("ada", "c");
        while (!(placement.outbox.peek() instanceof PlacementState.Send(var to, PlacementCall.Reserve reserve)))
            placement.deliverOne();
        PlacementState.Send late = placement.outbox.peek();
        cluster.fill(late.to().value()); // The node becomes full between the query and the reservation.
        assertThat(placement.run().placed().node()).isNotEqualTo(late.to());
        cluster.end(late.to().value());
        cluster.reply(late);
        assertThat(cluster.live(REQUEST.key())).isEqualTo(1);
    }

    @Test
    void waits_for_a_full_home_node_and_reports_an_unreachable_one() {
        NodeName home = new NodeName("n2");
        PlacementRequest local = REQUEST.with(new HomeLocation.Local(Optional.of(home)));
        cluster.fill("n2");
        PlacementCluster.PlacementRun waiting = cluster.place(local, "c1").runFor(Duration.ofSeconds(1));
        assertThat(waiting.stage()).isEqualTo(new PlacementStage.Queued(1));
        cluster.replace(KnownNodeFixtures.withReach(KnownNodeFixtures.member("n2", 8), KnownNode.Reach.UNREACHABLE));
        cluster.unreachable.add(home);
        PlacementRequest another = PlacementRequest.of(KnownNodeFixtures.key("ben"), KnownNodeFixtures.DEMAND)
                .with(new HomeLocation.Local(Optional.of(home)));
        PlacementCluster.PlacementRun away = cluster.place(another, "c2").runFor(Duration.ofSeconds(1));
        assertThat(away.stage())
                .isEqualTo(new PlacementStage.HomeUnavailable(home, Message.plain("is not responding")));
    }

    @Test
    void with_local_homes_the_first_session_determines_the_home_node() {
        PlacementRequest local = REQUEST.with(new HomeLocation.Local(Optional.empty()));
        NodeName home = cluster.knownNodes.newHome(local).orElseThrow();
        assertThat(cluster.place(local, "c").run().placed().node()).isEqualTo(home);
    }

    @Test
    void reports_the_reason_if_no_node_can_run_the_app() {
        for (int i = 1; i <= 5; i++)
            cluster.replace(KnownNodeFixtures.withApps(KnownNodeFixtures.member("n" + i, 8), Set.of()));
        assertThat(cluster.place("ada", "c").run().stage())
                .isInstanceOfSatisfying(
                        PlacementStage.Finished.class,
                        over -> assertThat(((PlacementOutcome.Unplaceable) over.outcome())
                                        .reason()
                                        .text())
                                .contains("n1 does not have desk"));
    }

    @Test
    void above_fifty_nodes_candidates_are_queried_three_at_a_time() {
        int[] sizes = new int[51];
        java.util.Arrays.fill(sizes, 2);
        PlacementCluster large = new PlacementCluster(sizes);
        List<NodeName> order = large.knownNodes.candidates(REQUEST);
        for (NodeName full : order.subList(0, 6)) large.fill(full.value());
        assertThat(large.place("ada", "c")
                        .runFor(Duration.ofSeconds(1))
                        .placed()
                        .node())
                .isIn(order.subList(6, 9));
        assertThat(large.calls.stream()
                        .filter(send -> send.call() instanceof PlacementCall.Query)
                        .map(PlacementState.Send::to)
                        .distinct())
                .hasSize(9);
    }

    private NodeName nodeOtherThanLockServer() {
        return cluster.knownNodes.members().stream()
                .map(KnownNode::name)
                .filter(name -> !name.equals(cluster.lockServerOf("ada")))
                .findFirst()
                .orElseThrow();
    }

    private Set<NodeName> reserved() {
        return cluster.calls.stream()
                .filter(send -> send.call() instanceof PlacementCall.Reserve)
                .map(PlacementState.Send::to)
                .collect(java.util.stream.Collectors.toSet());
    }
}
