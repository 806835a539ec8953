package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.session.placement.PlacementFixture.APP;
import static org.carrel.session.placement.PlacementFixture.immediateRequest;
import static org.carrel.session.placement.PlacementFixture.key;
import static org.carrel.session.placement.PlacementFixture.waitingRequest;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.Homes;
import org.carrel.session.Homes.Advice;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests starts and predictions while homes can move. Each of the two nodes has room for one session.
class PlacementsMovesTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");

    private final ScriptedHomes homes = new ScriptedHomes();
    private final PlacementFixture lab = new PlacementFixture(_ -> homes, 1, 1);
    private final Placements placements = lab.node(1).placements;

    /// Keeps the homes of all users on one node.
    private static final class ScriptedHomes implements Homes {
        final AtomicInteger questions = new AtomicInteger();
        volatile NodeName node = N1;
        volatile boolean isMovable;
        volatile Supplier<Advice> script = () -> Advice.STAY;

        @Override
        public HomeLocation of(SessionKey key) {
            return new HomeLocation.Local(Optional.of(node));
        }

        @Override
        public Advice advise(PlacementRequest request, Duration expectedWait) {
            questions.incrementAndGet();
            return script.get();
        }

        @Override
        public boolean mayMove(PlacementRequest request, KnownNodes nodes) {
            return isMovable;
        }

        @Override
        public Optional<Message> homeProblem(SessionKey key) {
            return Optional.empty();
        }

        @Override
        public <T> T withStartLock(SessionKey key, StartAttempt<T> attempt) throws InterruptedException {
            return attempt.start();
        }

        @Override
        public void recordStart(SessionKey key) {}

        /// Starts a move at the next question, and ends it on `end` at the question after that.
        void moveTo(NodeName end) {
            AtomicInteger asked = new AtomicInteger();
            script = () -> {
                if (asked.getAndIncrement() == 0) return new Advice.Moving(40);
                node = end;
                return Advice.STAY;
            };
        }
    }

    @AfterEach
    void close() {
        placements.close();
        lab.close();
    }

    private NodeName start(SessionRequest request) throws InterruptedException {
        StartResult result = placements.start(request);
        assertThat(result).isInstanceOf(StartResult.Granted.class);
        lab.gossip();
        return ((StartResult.Granted) result).session().node();
    }

    private PlacementStage waitingReason() throws InterruptedException {
        StartResult result = placements.start(waitingRequest("ada", "t1"));
        assertThat(result).isInstanceOf(StartResult.Waiting.class);
        return ((StartResult.Waiting) result).reason();
    }

    @Test
    void a_start_waits_for_the_move_and_uses_the_new_node() throws Exception {
        homes.moveTo(N2);
        assertThat(start(immediateRequest("ada", "t1"))).isEqualTo(N2);
    }

    @Test
    void after_a_failed_move_the_session_starts_on_the_old_node() throws Exception {
        homes.moveTo(N1);
        assertThat(start(immediateRequest("ada", "t1"))).isEqualTo(N1);
    }

    @Test
    void a_waiting_user_sees_the_progress_and_no_session_starts_meanwhile() throws Exception {
        homes.script = () -> new Advice.Moving(40);
        assertThat(waitingReason()).isEqualTo(new PlacementStage.MovingHome(40));
        assertThat(lab.live()).isEmpty();
    }

    @Test
    void only_a_start_that_queues_returns_as_soon_as_the_home_moves() {
        PlacementStage moving = new PlacementStage.MovingHome(0);
        assertThat(Placements.endsWait(moving, true)).isTrue();
        assertThat(Placements.endsWait(moving, false)).isFalse();
        assertThat(Placements.endsWait(new PlacementStage.Looking(), true)).isFalse();
    }

    @Test
    void a_queued_start_follows_a_move_that_becomes_possible_later() throws Exception {
        start(immediateRequest("ben", "t0"));
        Await.until("ada is queued", () -> waitingReason() instanceof PlacementStage.Queued);
        homes.moveTo(N2);
        Await.until("her session starts on n2", () -> lab.node(2).live().size() == 1);
    }

    @Test
    void a_start_on_a_chosen_node_never_asks_for_a_move() throws Exception {
        assertThat(start(new SessionRequest(key("ada"), new RequestId("t1"), Optional.of(N1), false, false)))
                .isEqualTo(N1);
        assertThat(homes.questions).hasValue(0);
    }

    @Test
    void the_user_of_a_draining_node_learns_why_the_home_stays() throws Exception {
        lab.node(1).drain();
        lab.gossip();
        homes.script = () -> new Advice.Stay(Optional.of(Message.plain("stop the notebook first")));
        Await.until(
                "the reason names the obstacle",
                () -> waitingReason().sentence().contains("stop the notebook first"));
    }

    @Test
    void a_refusal_does_not_claim_that_all_servers_are_full_if_only_the_home_node_is() throws Exception {
        start(immediateRequest("ben", "t0"));
        assertThat(placements.start(immediateRequest("ada", "t1")))
                .isInstanceOfSatisfying(
                        StartResult.Full.class,
                        full -> assertThat(full.shortage().text()).startsWith("the server with your files is full"));
    }

    @Test
    void the_outlook_counts_other_nodes_only_if_the_home_can_move() throws Exception {
        start(immediateRequest("ben", "t0"));
        assertThat(placements.outlook(key("ada"), APP)).isInstanceOf(StartOutlook.Queued.class);
        homes.isMovable = true;
        assertThat(placements.outlook(key("ada"), APP)).isEqualTo(new StartOutlook.Available());
    }

    @Test
    void the_outlook_on_a_draining_node_is_good_if_the_home_can_move() {
        lab.node(1).drain();
        lab.gossip();
        assertThat(placements.outlook(key("ada"), APP)).isInstanceOf(StartOutlook.Nowhere.class);
        homes.isMovable = true;
        assertThat(placements.outlook(key("ada"), APP)).isEqualTo(new StartOutlook.Available());
    }

    @Test
    void the_outlook_expects_no_move_of_a_home_that_another_session_uses() throws Exception {
        homes.isMovable = true;
        start(immediateRequest("ada", "t0"));
        SessionKey second = new SessionKey(new UserId("ada"), APP.id(), "second");
        assertThat(placements.outlook(second, APP)).isInstanceOf(StartOutlook.Queued.class);
    }
}
