package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
    private final ConnectionLimiter<String> connectionLimiter = new ConnectionLimiter<>();

    @Test
    void enforces_the_connection_limit() {
        assertThat(connectionLimiter.tryAcquire(2)).isTrue();
        assertThat(connectionLimiter.tryAcquire(2)).isTrue();
        assertThat(connectionLimiter.tryAcquire(2)).isFalse();
        connectionLimiter.release();
        assertThat(connectionLimiter.tryAcquire(2)).isTrue();
        assertThat(connectionLimiter.tryAcquire(3))
                .as("the settings have changed")
                .isTrue();
    }

    @Test
    void notifies_each_waiter_once_starting_with_the_longest_waiting() {
        connectionLimiter.tryAcquire(1);
        connectionLimiter.subscribe("b", Instant.ofEpochSecond(2), 1);
        connectionLimiter.subscribe("a", Instant.ofEpochSecond(1), 1);
        connectionLimiter.subscribe("c", Instant.ofEpochSecond(3), 1);
        assertThat(connectionLimiter.pollSubscriber()).as("there is none").isEmpty();
        connectionLimiter.release();
        assertThat(connectionLimiter.pollSubscriber()).contains("a");
        connectionLimiter.unsubscribe("b");
        assertThat(connectionLimiter.pollSubscriber()).contains("c");
        assertThat(connectionLimiter.pollSubscriber()).isEmpty();
        assertThat(connectionLimiter.isIdle()).isTrue();
    }
}
