package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class JoinDeadlineTest {
    private static final Instant START = Instant.parse("2026-12-23T08:00:00Z");
    private final JoinDeadline deadline = new JoinDeadline(START);

    @Test
    void a_node_that_reaches_no_peer_continues_alone_after_30_seconds() {
        assertThat(deadline.hasPassed(START.plusSeconds(29), false)).isFalse();
        assertThat(deadline.hasPassed(START.plusSeconds(31), false)).isTrue();
    }

    @Test
    void a_node_that_reaches_a_peer_waits_up_to_two_minutes_to_join() {
        assertThat(deadline.hasPassed(START.plusSeconds(31), true)).isFalse();
        assertThat(deadline.hasPassed(START.plusSeconds(121), true)).isTrue();
    }
}
