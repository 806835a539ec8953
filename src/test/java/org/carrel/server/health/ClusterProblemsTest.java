package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.base.Troubles;
import org.carrel.support.FakeAgent;
import org.carrel.support.ManySessions;
import org.junit.jupiter.api.Test;

class ClusterProblemsTest {
    private Instant now = FakeAgent.NOW;

    private Session ended(int number, End end) {
        return ManySessions.live(number, "ada", "n2").in(new SessionState.Ended(end, now));
    }

    @Test
    void failed_starts_are_counted_once_and_reported_for_a_while() {
        FailedStarts starts = new FailedStarts(() -> now);
        End timeout = new End.Failed("timed out", List.of());
        starts.note(List.of(ended(1, timeout), ended(2, new End.Stopped("ada"))));
        starts.note(List.of(ended(1, timeout), ended(3, timeout)));
        starts.note(List.of());
        assertThat(starts.present())
                .extracting(Troubles.Trouble::what)
                .containsExactly("the app hello failed to start 2 times in the last 30 minutes, most recently on n2");
        now = now.plus(FailedStarts.WINDOW).plusSeconds(1);
        assertThat(starts.present()).isEmpty();
    }

    @Test
    void overload_is_reported_only_while_it_lasts() {
        OverloadedNodes nodes = new OverloadedNodes(() -> now);
        var cpu = new OverloadedNodes.Resource(new NodeName("n2"), "CPU");
        nodes.note(Map.of(cpu, 100.0));
        assertThat(nodes.present()).isEmpty();
        now = now.plus(OverloadedNodes.LASTING);
        nodes.note(Map.of(cpu, 90.0));
        assertThat(nodes.present().getFirst().what()).contains("n2", "CPU for 2 minutes");
        nodes.note(Map.of(cpu, 50.0));
        nodes.note(Map.of(cpu, 100.0));
        assertThat(nodes.present()).isEmpty();
    }
}
