package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.domain.node.NodeStateFixture.GIB;

import java.time.Duration;
import java.util.Map;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdmissionByUseTest {
    private final NodeStateFixture node = new NodeStateFixture(7, 100, 2);

    @BeforeEach
    void turnOn() {
        node.guarantees = Guarantees.NONE;
        measure(Map.of(), Overcommit.of(Estimates.DEFAULT));
    }

    @Test
    void a_whole_class_is_granted_before_any_session_was_measured() {
        assertThat(startUntilFull()).isEqualTo(49);
    }

    @Test
    void explicit_memory_is_reserved_in_full() {
        node.guarantees = new Guarantees(false, true);
        assertThat(startUntilFull()).isEqualTo(7);
    }

    @Test
    void explicit_cpu_is_reserved_in_full() {
        node.guarantees = new Guarantees(true, false);
        assertThat(startUntilFull()).isEqualTo(8);
    }

    @Test
    void a_class_that_turns_out_larger_than_expected_starts_only_as_far_as_it_fits() {
        startUntilFull();
        Overcommit large = Overcommit.of(new Estimates(Map.of(new AppId("lab"), GIB)));
        measure(Map.of(NodeStateFixture.id(0), memory(1), NodeStateFixture.id(1), memory(1)), large);
        for (int i = 0; i < 7; i++) {
            node.launched(NodeStateFixture.id(i));
            node.on(new NodeEvent.ProbeSucceeded(NodeStateFixture.id(i)));
        }
        assertThat(node.effects).filteredOn(NodeEffect.Launch.class::isInstance).hasSize(7);
        node.advance(Duration.ofMinutes(2));
        assertThat(node.session(NodeStateFixture.id(48)).state().toString()).contains("the server stayed full");
    }

    @Test
    void a_start_on_a_node_full_of_idle_sessions_waits_until_their_memory_has_left() {
        SessionId idle = node.ready("ada", "lab");
        measure(Map.of(idle, memory(7)), new Overcommit(Estimates.DEFAULT, 1, memory(6)));
        assertThat(startWarm()).isInstanceOf(NodeAnswer.Full.class);
        SessionId next = node.granted("ben", "lab");
        assertThat(node.stateName(next)).isEqualTo("reserved");
        measure(Map.of(idle, memory(1)), Overcommit.of(Estimates.DEFAULT));
        assertThat(node.stateName(next)).isEqualTo("starting");
    }

    @Test
    void growth_stops_warm_sessions_and_no_others() {
        SessionId own = node.ready("ada", "lab");
        SessionId warm = ((NodeAnswer.Granted) startWarm()).session().id();
        node.launched(warm);
        measure(Map.of(own, memory(6)), Overcommit.of(Estimates.DEFAULT));
        assertThat(node.state.load().overcommit().map(Overcommit::warm)).contains(memory(1));
        measure(Map.of(own, memory(8)), Overcommit.of(Estimates.DEFAULT));
        assertThat(node.stateName(warm)).isEqualTo("draining");
        assertThat(node.stateName(own)).isEqualTo("ready");
    }

    @Test
    void a_measurement_changes_no_session_and_an_end_releases_the_whole_charge() {
        SessionId id = node.ready("ada", "lab");
        NodeState before = node.state;
        measure(Map.of(id, memory(3)), Overcommit.of(Estimates.DEFAULT));
        assertThat(node.state.changedSince(before)).isEmpty();
        node.on(new NodeEvent.Gone(id, NodeStateFixture.FAILED));
        measure(Map.of(id, memory(4)), Overcommit.of(Estimates.DEFAULT));
        assertThat(node.state.load().committed()).isEqualTo(Resources.NONE);
    }

    private int startUntilFull() {
        int granted = 0;
        while (node.start("user" + granted, "lab") instanceof NodeAnswer.Granted) granted++;
        return granted;
    }

    private NodeAnswer startWarm() {
        SessionKey key = new SessionKey(Role.WARM.of("a"), new AppId("shop"), SessionKey.DEFAULT_NAME);
        return node.on(
                new NodeEvent.Start(key, NodeStateFixture.app("shop", memory(1)), NodeStateFixture.id(999), "warm"));
    }

    private void measure(Map<SessionId, Resources> charges, Overcommit overcommit) {
        node.on(new NodeEvent.UseMeasured(charges, overcommit));
    }

    private static Resources memory(int gib) {
        return new Resources(0, gib * GIB);
    }
}
