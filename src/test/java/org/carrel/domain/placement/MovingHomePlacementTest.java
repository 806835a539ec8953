package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementCluster.PlacementRun;
import org.junit.jupiter.api.Test;

/// Tests how `PlacementState` waits while the user's home moves from n1 to n2.
class MovingHomePlacementTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final PlacementRequest REQUEST = PlacementRequest.of(
                    KnownNodeFixtures.key("ada"), KnownNodeFixtures.DEMAND)
            .with(new HomeLocation.Local(Optional.of(N1)));

    private final PlacementCluster cluster = new PlacementCluster(2, 2);

    private static PlacementEvent moving(int percent) {
        return new PlacementEvent.HomeMoving(new PlacementStage.MovingHome(percent));
    }

    private PlacementRun startMoving() {
        PlacementState.Step step =
                PlacementState.start(REQUEST, "c", "c@1", cluster.knownNodes, moving(0), cluster.now);
        PlacementRun run = cluster.new PlacementRun();
        run.placing = step.next();
        run.outbox.addAll(step.sends());
        return run;
    }

    private static PlacementRun settle(PlacementRun run, NodeName home) {
        run.placing = run.placing.withCurrentHome(new HomeLocation.Local(Optional.of(home)));
        run.on(new PlacementEvent.HomeSettled());
        return run.run();
    }

    private PlacementRun queueAndStartMoving() {
        cluster.fill("n1");
        PlacementRun run = cluster.place(REQUEST, "c").run();
        assertThat(run.stage()).isEqualTo(new PlacementStage.Queued(1));
        run.on(moving(5));
        assertThat(run.stage()).isEqualTo(new PlacementStage.MovingHome(5));
        return run;
    }

    @Test
    void no_node_is_asked_while_the_home_moves() {
        PlacementRun run = startMoving().runFor(Duration.ofSeconds(10));
        run.on(moving(70));
        assertThat(run.stage()).isEqualTo(new PlacementStage.MovingHome(70));
        assertThat(cluster.calls).isEmpty();
    }

    @Test
    void the_session_starts_on_the_new_node_after_the_move() {
        assertThat(settle(startMoving(), N2).placed().node()).isEqualTo(N2);
    }

    @Test
    void the_session_starts_on_the_old_node_after_a_failed_move() {
        assertThat(settle(startMoving(), N1).placed().node()).isEqualTo(N1);
    }

    @Test
    void a_queued_request_follows_its_home() {
        assertThat(settle(queueAndStartMoving(), N2).placed().node()).isEqualTo(N2);
    }

    @Test
    void a_queued_request_is_queued_again_after_a_failed_move() {
        assertThat(settle(queueAndStartMoving(), N1).stage()).isEqualTo(new PlacementStage.Queued(1));
    }

    @Test
    void a_move_does_not_interrupt_an_attempt() {
        PlacementRun run = cluster.place(REQUEST, "c");
        run.on(moving(5));
        run.on(new PlacementEvent.HomeSettled());
        assertThat(run.stage()).isEqualTo(new PlacementStage.Looking());
        assertThat(run.run().placed().node()).isEqualTo(N1);
    }

    @Test
    void a_request_that_is_canceled_during_the_move_starts_nothing() {
        PlacementRun run = startMoving();
        run.on(new PlacementEvent.Cancel());
        assertThat(settle(run, N2).stage()).isInstanceOf(PlacementStage.Finished.class);
        assertThat(cluster.live(REQUEST.key())).isZero();
    }

    @Test
    void the_progress_of_a_move_does_not_keep_an_abandoned_request_alive() {
        PlacementRun run = startMoving();
        cluster.now = cluster.now.plus(PlacementState.RENEWAL_TIMEOUT);
        run.on(moving(70));
        assertThat(run.stage()).isInstanceOf(PlacementStage.Finished.class);
    }
}
