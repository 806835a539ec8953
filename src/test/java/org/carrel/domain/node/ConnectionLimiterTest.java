package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
    private final ConnectionLimiter<String> connectionLimiter = new ConnectionLimiter<>();

    @Test
    void there_are_no_more_connections_than_there_may_be() {
        assertThat(connectionLimiter.enter(2)).isTrue();
        assertThat(connectionLimiter.enter(2)).isTrue();
        assertThat(connectionLimiter.enter(2)).isFalse();
        connectionLimiter.leave();
        assertThat(connectionLimiter.enter(2)).isTrue();
        assertThat(connectionLimiter.enter(3)).as("the settings have changed").isTrue();
    }

    @Test
    void whose_client_has_waited_longest_is_told_of_room_first_and_each_once() {
        connectionLimiter.enter(1);
        connectionLimiter.leaveWord("b", Instant.ofEpochSecond(2), 1);
        connectionLimiter.leaveWord("a", Instant.ofEpochSecond(1), 1);
        connectionLimiter.leaveWord("c", Instant.ofEpochSecond(3), 1);
        assertThat(connectionLimiter.next()).as("there is none").isEmpty();
        connectionLimiter.leave();
        assertThat(connectionLimiter.next()).contains("a");
        connectionLimiter.takeWordBack("b");
        assertThat(connectionLimiter.next()).contains("c");
        assertThat(connectionLimiter.next()).isEmpty();
        assertThat(connectionLimiter.isIdle()).isTrue();
    }
}
