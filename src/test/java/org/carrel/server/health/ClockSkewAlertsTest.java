package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.base.Alert;
import org.carrel.domain.machine.ClockReading;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

class ClockSkewAlertsTest {
    private volatile Instant now = Instant.parse("2026-12-23T02:00:00Z");

    @Test
    void a_clock_that_is_behind_or_ahead_is_reported() {
        assertThat(alerts(-600, -600, 0))
                .containsExactly("the clock of " + FakeAgent.NODE + " is 600 seconds behind this node's clock");
        assertThat(alerts(6, 0, 0)).singleElement().asString().contains("6 seconds ahead of");
    }

    @Test
    void a_clock_that_was_corrected_after_the_start_is_still_reported() {
        assertThat(alerts(0, -600, 0)).singleElement().asString().contains("although the system clocks agree");
    }

    @Test
    void neither_a_small_difference_nor_a_slow_response_is_reported() {
        assertThat(alerts(5, -5, 0)).isEmpty();
        assertThat(alerts(0, 0, 60)).isEmpty();
    }

    @Test
    void a_node_that_does_not_report_its_clock_is_ignored() {
        assertThat(alerts(new FakeNode())).isEmpty();
    }

    /// Returns the alerts for a node with the given clock offsets and network delay. All arguments are in seconds.
    private List<String> alerts(int systemOffset, int internalOffset, int delayEachWay) {
        return alerts(new FakeNode() {
            @Override
            public ClockReading clock() throws IOException {
                Instant read = now.plusSeconds(delayEachWay);
                now = read.plusSeconds(delayEachWay);
                return new ClockReading(read.plusSeconds(systemOffset), read.plusSeconds(internalOffset));
            }
        });
    }

    private List<String> alerts(FakeNode other) {
        return new ClockSkewAlerts(FakeAgent.withApps(), _ -> other, () -> new ClockReading(now, now))
                .activeAlerts().stream().map(Alert::what).toList();
    }
}
