package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.base.Alert;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.support.FakeAgent;
import org.carrel.support.ManySessions;
import org.junit.jupiter.api.Test;

class ClusterProblemsTest {
    private Instant now = FakeAgent.NOW;

    private Session ended(int number, End end) {
        return ManySessions.live(number, "ada", "n2").withState(new SessionState.Ended(end, now));
    }

    @Test
    void failed_starts_are_counted_once_and_reported_for_a_while() {
        FailedStartAlerts starts = new FailedStartAlerts(() -> now);
        End timeout = new End.Failed(Message.plain("timed out"), List.of());
        starts.recordFailures(List.of(ended(1, timeout), ended(2, new End.Stopped("ada"))));
        starts.recordFailures(List.of(ended(1, timeout), ended(3, timeout)));
        starts.recordFailures(List.of());
        assertThat(starts.activeAlerts())
                .extracting(Alert::what)
                .containsExactly("the app hello failed to start 2 times in the last 30 minutes, most recently on n2");
        now = now.plus(FailedStartAlerts.WINDOW).plusSeconds(1);
        assertThat(starts.activeAlerts()).isEmpty();
    }

    @Test
    void overload_is_reported_only_while_it_lasts() {
        OverloadedNodes nodes = new OverloadedNodes(() -> now);
        var cpu = new OverloadedNodes.Resource(new NodeName("n2"), OverloadedNodes.CPU);
        nodes.update(Map.of(cpu, 100.0));
        assertThat(nodes.activeAlerts()).isEmpty();
        now = now.plus(OverloadedNodes.MIN_DURATION);
        nodes.update(Map.of(cpu, 90.0));
        assertThat(nodes.activeAlerts().getFirst().what()).contains("n2", "CPU for 2 minutes");
        nodes.update(Map.of(cpu, 50.0));
        nodes.update(Map.of(cpu, 100.0));
        assertThat(nodes.activeAlerts()).isEmpty();
    }
}
