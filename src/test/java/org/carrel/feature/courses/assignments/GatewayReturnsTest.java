package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.courses.assignments.GatewayReturns.Contacts;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GatewayReturnsTest {
    private static final NodeName GATEWAY = new NodeName("n2");
    private static final NodeName AGENT = new NodeName("n3");

    private final TestClock clock = new TestClock();
    private final Instant beforePartition = clock.instant();
    private Contacts contacts = healed(beforePartition);
    private final GatewayReturns returns = new GatewayReturns(() -> contacts, clock);

    private static Contacts healed(Instant caughtUp) {
        return new Contacts(Map.of(GATEWAY, caughtUp), List.of());
    }

    private boolean isPausedAfter(Duration time) {
        clock.advance(time);
        return returns.mayLackRecords();
    }

    @BeforeEach
    void partition() {
        assertThat(returns.mayLackRecords()).isFalse();
        contacts = new Contacts(Map.of(), List.of(GATEWAY, AGENT));
        assertThat(isPausedAfter(Duration.ofMinutes(1))).isFalse();
    }

    @Test
    void the_pause_lasts_until_the_gateway_has_sent_its_records() {
        contacts = healed(beforePartition);
        assertThat(returns.mayLackRecords()).isTrue();
        assertThat(isPausedAfter(Duration.ofSeconds(20))).isTrue();
        contacts = healed(clock.instant());
        assertThat(returns.mayLackRecords()).isFalse();
    }

    @Test
    void a_node_is_out_of_contact_until_all_others_respond() {
        assertThat(returns.isOutOfContact()).isTrue();
        contacts = healed(beforePartition);
        assertThat(returns.isOutOfContact()).isFalse();
    }

    @Test
    void a_gateway_that_sends_no_records_does_not_prevent_a_handout() {
        contacts = healed(beforePartition);
        assertThat(returns.mayLackRecords()).isTrue();
        assertThat(isPausedAfter(GatewayReturns.MAX_PAUSE)).isFalse();
    }

    @Test
    void a_node_that_returns_before_the_gateway_starts_the_pause() {
        contacts = new Contacts(Map.of(), List.of(GATEWAY));
        assertThat(returns.mayLackRecords()).isTrue();
        assertThat(isPausedAfter(GatewayReturns.MIN_PAUSE)).isFalse();
    }
}
