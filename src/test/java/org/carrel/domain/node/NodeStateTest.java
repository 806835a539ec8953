package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class NodeStateTest {
    private final NodeStateFixture node = new NodeStateFixture(4, 10, 2);

    @Test
    void a_session_starts_immediately_if_a_start_slot_is_free() {
        SessionId id = node.granted("ada", "desk");
        assertThat(node.session(id).state()).isInstanceOf(Starting.class);
        assertThat(node.takeEffects())
                .containsExactly(new NodeEffect.Launch(node.session(id), NodeStateFixture.app("desk", node.demand)));
    }

    @Test
    void a_launched_session_is_probed_and_is_ready_when_it_answers() {
        SessionId id = node.granted("ada", "desk");
        node.launched(id);
        assertThat(node.takeEffects()).contains(new NodeEffect.Probe(node.session(id), NodeStateFixture.workload(id)));
        node.on(new NodeEvent.ProbeSucceeded(id));
        assertThat(node.session(id).state()).isEqualTo(new Ready(NodeStateFixture.workload(id)));
        assertThat(node.takeEffects()).containsExactly(new NodeEffect.PersistReady(node.session(id)));
    }

    @Test
    void an_image_download_uses_no_start_slot_and_does_not_count_toward_the_timeout() {
        SessionId id = node.granted("ada", "desk");
        node.granted("ben", "desk");
        SessionId inLine = node.granted("cy", "desk");
        assertThat(node.session(inLine).state()).isInstanceOf(Reserved.class);
        node.on(new NodeEvent.Fetching(id, OptionalInt.of(3)));
        assertThat(node.session(inLine).state()).isInstanceOf(Starting.class);
        for (int percent = 4; percent < 100; percent++) {
            node.advance(Duration.ofMinutes(1));
            node.on(new NodeEvent.Fetching(id, OptionalInt.of(percent)));
        }
        assertThat(((Starting) node.session(id).state()).fetched()).hasValue(99);
        node.on(new NodeEvent.Fetching(id, OptionalInt.empty()));
        node.launched(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        assertThat(node.session(id).state()).isInstanceOf(Ready.class);
    }

    @Test
    void a_session_that_waits_for_files_uses_no_start_slot() {
        SessionId id = node.granted("hal", "desk");
        node.granted("ben", "desk");
        SessionId inLine = node.granted("cy", "desk");
        assertThat(node.session(inLine).state()).isInstanceOf(Reserved.class);
        node.on(new NodeEvent.AwaitsFiles(id, true));
        assertThat(node.session(inLine).state()).isInstanceOf(Starting.class);
        SessionId next = node.granted("di", "desk");
        node.on(new NodeEvent.AwaitsFiles(id, false));
        node.launched(inLine);
        node.on(new NodeEvent.ProbeSucceeded(inLine));
        assertThat(node.session(next).state()).as("his counts again").isInstanceOf(Reserved.class);
        node.launched(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        assertThat(node.session(next).state()).isInstanceOf(Starting.class);
    }

    @Test
    void a_key_has_one_live_session() {
        SessionId id = node.granted("ada", "desk");
        assertThat(node.start("ada", "desk")).isEqualTo(new NodeAnswer.Existing(node.session(id)));
        assertThat(node.start("ben", "desk")).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void a_key_is_free_again_after_the_end() {
        SessionId id = node.ready("ada", "desk");
        node.on(new NodeEvent.Gone(id, End.Lost.because(Message.plain("test"))));
        assertThat(node.start("ada", "desk")).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void the_same_request_gets_the_same_session_even_after_its_end() {
        NodeAnswer first = node.start("ada", "desk", "click");
        SessionId id = ((NodeAnswer.Granted) first).session().id();
        node.on(new NodeEvent.LaunchFailed(id, NodeStateFixture.FAILED));
        assertThat(node.start("ada", "desk", "click")).isEqualTo(new NodeAnswer.Granted(node.session(id)));
    }

    @Test
    void another_users_request_id_finds_nothing() {
        node.start("ada", "desk", "click");
        assertThat(node.start("ben", "desk", "click"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Granted.class,
                        granted -> assertThat(granted.session().owner()).isEqualTo(new UserId("ben")));
    }

    @Test
    void a_full_node_says_what_is_missing_and_how_much_there_is() {
        for (String user : List.of("ada", "ben", "cy", "dee")) node.granted(user, "desk");
        assertThat(node.start("eve", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Full.class,
                        full -> assertThat(full.shortage())
                                .startsWith(
                                        "n1 is full: the session needs 1.0 GiB of memory (available: 0 MiB of 4.0 GiB)"));
    }

    @Test
    void enforces_the_session_and_cpu_capacity() {
        NodeStateFixture two = new NodeStateFixture(8, 2, 2);
        two.granted("ada", "desk");
        two.granted("ben", "desk");
        assertThat(((NodeAnswer.Full) two.start("cy", "desk")).shortage()).contains("all 2 session slots");
        NodeStateFixture cores = new NodeStateFixture(8, 20, 2);
        cores.demand = new Resources(5000, NodeStateFixture.GIB);
        cores.granted("ada", "desk");
        assertThat(((NodeAnswer.Full) cores.start("ben", "desk")).shortage())
                .contains("needs 5 cores (available: 3 cores of 8 cores)");
    }

    @Test
    void guests_use_capacity_and_are_mentioned_when_the_node_is_full() {
        node.on(new NodeEvent.GuestsMeasured(new Guests(2, new Resources(300, 3 * NodeStateFixture.GIB + 1))));
        assertThat(((NodeAnswer.Full) node.start("ada", "desk")).shortage())
                .contains(
                        "needs 1.0 GiB of memory (available: 1023 MiB of 4.0 GiB)",
                        "2 guests are also using this server");
        node.on(new NodeEvent.GuestsMeasured(Guests.NONE));
        SessionId id = node.ready("ada", "desk");
        node.on(new NodeEvent.GuestsMeasured(new Guests(20, new Resources(9000, 9 * NodeStateFixture.GIB))));
        assertThat(node.session(id).state())
                .as("no room is no reason to stop anybody")
                .isInstanceOf(Ready.class);
        node.on(new NodeEvent.GuestsMeasured(new Guests(9, Resources.NONE)));
        assertThat(((NodeAnswer.Full) node.start("ben", "desk")).shortage()).contains("all 10 session slots");
    }

    @Test
    void a_session_that_could_never_fit_is_reported_as_impossible() {
        node.demand = new Resources(1000, 16 * NodeStateFixture.GIB);
        assertThat(node.start("ada", "desk"))
                .isInstanceOfSatisfying(
                        NodeAnswer.Impossible.class,
                        no -> assertThat(no.reason().text()).contains("16.0 GiB", "4.0 GiB", "raise node.capacity"));
    }

    @Test
    void limits_concurrent_starts_and_reports_queue_positions() {
        node.granted("ada", "desk");
        node.granted("ben", "desk");
        SessionId third = node.granted("cy", "desk");
        SessionId fourth = node.granted("dee", "desk");
        assertThat(((Reserved) node.session(third).state()).ahead()).isZero();
        assertThat(((Reserved) node.session(fourth).state()).ahead()).isEqualTo(1);
    }

    @Test
    void the_queue_advances_in_order_when_a_start_completes() {
        SessionId first = node.granted("ada", "desk");
        node.granted("ben", "desk");
        SessionId third = node.granted("cy", "desk");
        SessionId fourth = node.granted("dee", "desk");
        node.launched(first);
        node.on(new NodeEvent.ProbeSucceeded(first));
        assertThat(node.stateName(third)).isEqualTo("starting");
        assertThat(((Reserved) node.session(fourth).state()).ahead()).isZero();
    }

    @Test
    void a_reservation_that_times_out_in_the_queue_releases_its_memory() {
        node.granted("ada", "desk");
        node.granted("ben", "desk");
        SessionId third = node.granted("cy", "desk");
        node.advance(Duration.ofSeconds(59));
        assertThat(node.stateName(third)).isEqualTo("reserved");
        // The two running starts also reach their timeout here. Another test covers that case.
        node.advance(Duration.ofSeconds(1));
        assertThat(((Ended) node.session(third).state()).end().sentence())
                .contains("timed out after 60 s in the start queue");
        assertThat(node.state.committed()).isEqualTo(new Resources(2000, 2 * NodeStateFixture.GIB));
    }

    @Test
    void a_start_that_takes_too_long_is_stopped_and_counts_until_it_is_gone() {
        SessionId id = node.granted("ada", "desk");
        node.launched(id);
        node.advance(Duration.ofSeconds(90));
        assertThat(((Draining) node.session(id).state()).because().sentence())
                .isEqualTo("the app was not ready within 60 s");
        assertThat(node.state.live()).isEqualTo(1);
        node.on(new NodeEvent.Gone(id, End.Lost.because(Message.plain("test"))));
        assertThat(((Ended) node.session(id).state()).end().sentence()).isEqualTo("the app was not ready within 60 s");
        assertThat(node.state.live()).isZero();
    }

    @Test
    void a_launch_without_a_report_times_out_and_its_late_workload_is_discarded() {
        SessionId id = node.granted("ada", "desk");
        node.advance(Duration.ofSeconds(60));
        assertThat(node.stateName(id)).isEqualTo("starting");
        node.advance(Duration.ofSeconds(30));
        assertThat(node.stateName(id)).isEqualTo("ended");
        node.takeEffects();
        node.launched(id);
        assertThat(node.takeEffects()).containsExactly(new NodeEffect.Discard(id, NodeStateFixture.workload(id)));
    }

    @Test
    void a_stop_while_it_is_being_launched_waits_for_the_launch() {
        SessionId id = node.granted("ada", "desk");
        node.stop(id);
        assertThat(node.stateName(id)).isEqualTo("starting");
        node.launched(id);
        assertThat(((Draining) node.session(id).state()).because()).isEqualTo(new End.Stopped("ada"));
    }

    @Test
    void a_reserved_session_stops_at_once() {
        node.granted("ada", "desk");
        node.granted("ben", "desk");
        SessionId waiting = node.granted("cy", "desk");
        node.stop(waiting);
        assertThat(node.stateName(waiting)).isEqualTo("ended");
    }

    @Test
    void stopping_twice_stops_once_and_keeps_the_first_reason() {
        SessionId id = node.ready("ada", "desk");
        node.takeEffects();
        node.stop(id);
        node.on(new NodeEvent.Stop(id, End.Idle.because(Message.plain("later"))));
        assertThat(node.takeEffects()).hasSize(1);
        node.on(new NodeEvent.Gone(id, new End.Exited(143, List.of())));
        assertThat(((Ended) node.session(id).state()).end()).isEqualTo(new End.Stopped("ada"));
    }

    @Test
    void a_stop_that_does_not_complete_is_repeated_with_force() {
        SessionId id = node.ready("ada", "desk");
        node.stop(id);
        node.takeEffects();
        node.advance(Duration.ofSeconds(60));
        assertThat(node.takeEffects())
                .containsExactly(new NodeEffect.Stop(node.session(id), NodeStateFixture.workload(id), true));
        assertThat(node.stateName(id)).isEqualTo("draining");
    }

    @Test
    void an_end_is_final() {
        SessionId id = node.ready("ada", "desk");
        node.on(new NodeEvent.Gone(id, new End.Exited(1, List.of())));
        var ended = node.session(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        node.stop(id);
        node.on(new NodeEvent.Gone(id, End.Lost.because(Message.plain("again"))));
        node.on(new NodeEvent.ProbeFailed(id, NodeStateFixture.FAILED));
        assertThat(node.session(id)).isEqualTo(ended);
    }

    @Test
    void an_ended_session_is_forgotten_after_a_while() {
        SessionId id = node.ready("ada", "desk");
        node.on(new NodeEvent.Gone(id, new End.Exited(0, List.of())));
        node.advance(Duration.ofMinutes(9));
        assertThat(node.state.session(id)).isPresent();
        node.takeEffects();
        node.advance(Duration.ofMinutes(1));
        assertThat(node.state.session(id)).isEmpty();
        assertThat(node.takeEffects()).containsExactly(new NodeEffect.Forget(id));
    }

    @Test
    void limits_the_number_of_ended_sessions() {
        for (int i = 0; i < 8; i++)
            node.on(new NodeEvent.Gone(node.ready("ada", "desk"), End.Lost.because(Message.plain("test"))));
        assertThat(node.state.ended()).isEqualTo(5);
    }

    @Test
    void a_draining_node_rejects_new_sessions_but_returns_existing_ones() {
        SessionId id = node.ready("ada", "desk");
        node.on(new NodeEvent.Drain(true));
        assertThat(node.start("ada", "desk")).isEqualTo(new NodeAnswer.Existing(node.session(id)));
        assertThat(node.start("ben", "desk")).isEqualTo(new NodeAnswer.Draining());
        node.on(new NodeEvent.Drain(false));
        assertThat(node.start("ben", "desk")).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void adoption_may_exceed_the_capacity_and_then_new_sessions_are_rejected() {
        NodeStateFixture before = new NodeStateFixture(4, 10, 4);
        List<NodeState.Adopted> found = List.of("ada", "ben", "cy").stream()
                .map(user -> new NodeState.Adopted(before.session(before.ready(user, "desk")), Duration.ofSeconds(60)))
                .toList();
        NodeState.Step step =
                NodeState.adopting(NodeStateFixture.rules(2, 10, 2), NodeStateFixture.EPOCH, found, before.now);
        assertThat(step.next().live()).isEqualTo(3);
        assertThat(step.effects()).isEmpty();
        node.state = step.next();
        assertThat(node.start("dee", "desk", "r")).isInstanceOf(NodeAnswer.Full.class);
    }
}
