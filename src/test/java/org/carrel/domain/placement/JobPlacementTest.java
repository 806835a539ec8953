package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCluster.PlacementRun;
import org.carrel.domain.placement.PlacementState.Send;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

/// Checks that no failure between nodes starts a job twice.
class JobPlacementTest {
    private static final Duration LONG_WAIT = Duration.ofSeconds(20);
    private static final PlacementRequest JOB = PlacementRequest.of(
                    JobKeys.of(new UserId("ada"), KnownNodeFixtures.APP_ID, new byte[8]), PlacementCluster.app())
            .with(new Job(List.of("make"), "", Job.DEFAULT_TIME_LIMIT));

    private final PlacementCluster cluster = new PlacementCluster(8, 8, 8);

    @Test
    void a_new_job_does_not_wait_for_a_failed_node() {
        disconnect(new NodeName("n2"));

        assertThat(firstAttempt().runFor(LONG_WAIT).placed().isNew()).isTrue();
    }

    @Test
    void a_repeated_request_waits_until_a_partition_ends() {
        NodeName holder = firstAttempt().run().placed().node();
        cluster.now = cluster.now.plus(Duration.ofMinutes(30));
        disconnect(holder);

        PlacementRun repeated = cluster.place(JOB, "ticket").runFor(LONG_WAIT);

        assertThat(repeated.stage()).isEqualTo(new PlacementStage.HolderUnresponsive(List.of(holder)));
        cluster.unreachable.clear();
        assertThat(repeated.runFor(LONG_WAIT).placed().node()).isEqualTo(holder);
    }

    @Test
    void a_lost_response_starts_no_second_job_even_if_the_node_leaves() {
        PlacementRun run = firstAttempt();
        NodeName holder = nextReservation(run).to();
        cluster.responsesLost.add(holder);
        run.deliverAll();

        run.on(new PlacementEvent.MembersChanged(new KnownNodes(cluster.knownNodes.members().stream()
                .filter(it -> !it.name().equals(holder))
                .toList())));
        run.runFor(LONG_WAIT);

        assertThat(cluster.live(JOB.key())).isOne();
        assertThat(run.stage()).isInstanceOf(PlacementStage.HolderUnresponsive.class);
    }

    @Test
    void a_delayed_copy_of_a_refused_reservation_starts_nothing() {
        PlacementRun run = firstAttempt();
        Send refused = nextReservation(run);
        cluster.on(refused.to(), new NodeEvent.Drain(true));
        run.deliverOne();
        cluster.reply(nextReservation(run));

        cluster.on(refused.to(), new NodeEvent.Drain(false));
        cluster.reply(refused);

        assertThat(cluster.live(JOB.key())).isOne();
    }

    private PlacementRun firstAttempt() {
        PlacementRun run = cluster.place(JOB, "ticket");
        run.on(new PlacementEvent.StartElsewhere());
        return run;
    }

    /// Delivers calls until the next one is a reservation.
    private Send nextReservation(PlacementRun run) {
        while (run.outbox.isEmpty() || !(run.outbox.element().call() instanceof PlacementCall.Reserve)) {
            assertThat(run.placing.isDone()).isFalse();
            if (run.outbox.isEmpty()) {
                cluster.now = cluster.now.plusMillis(50);
                run.on(new PlacementEvent.Tick());
            } else run.deliverOne();
        }
        return run.outbox.element();
    }

    private void disconnect(NodeName node) {
        cluster.unreachable.add(node);
        cluster.replace(
                KnownNodeFixtures.withReach(KnownNodeFixtures.member(node.value(), 8), KnownNode.Reach.UNREACHABLE));
    }
}
