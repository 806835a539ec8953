package org.carrel.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutagesTest {
    private static final SocketAddress DOOR = InetSocketAddress.createUnresolved("n2", 7443);

    private long seconds;
    private final Outages outages = new Outages(
            Duration.ofSeconds(30), () -> Duration.ofSeconds(seconds).toNanos());

    @Test
    void an_outage_is_short_until_a_start_would_be_over_however_often_somebody_asks() {
        for (seconds = 0; seconds < 30; seconds++) {
            outages.unavailable(DOOR);
            assertThat(outages.isShort(DOOR)).isTrue();
        }
        for (; seconds < 1000; seconds++) {
            outages.unavailable(DOOR);
            assertThat(outages.isShort(DOOR)).isFalse();
        }
    }

    @Test
    void after_an_answer_the_next_outage_is_a_new_one() {
        outages.unavailable(DOOR);
        seconds = 100;
        outages.answered(DOOR);
        outages.unavailable(DOOR);
        seconds = 129;
        assertThat(outages.isShort(DOOR)).isTrue();
    }

    @Test
    void a_start_goes_on_for_ten_seconds_after_its_first_answer() {
        outages.unavailable(DOOR);
        for (seconds = 5; seconds < 100; seconds++) {
            outages.answered(DOOR);
            assertThat(outages.isShort(DOOR)).isEqualTo(seconds < 15);
        }
    }

    @Test
    void a_door_that_has_always_answered_is_not_starting() {
        outages.answered(DOOR);
        assertThat(outages.isShort(DOOR)).isFalse();
    }

    @Test
    void doors_that_nobody_asks_any_more_are_forgotten() {
        for (int port = 1; port <= 100; port++)
            outages.unavailable(InetSocketAddress.createUnresolved("stranger", port));
        seconds = 61;
        outages.unavailable(DOOR);
        assertThat(outages.size()).isEqualTo(1);
    }
}
