package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerOutagesTest {
    private static final SocketAddress PEER = InetSocketAddress.createUnresolved("n2", 7443);

    private long seconds;
    private final PeerOutages outages = new PeerOutages(
            Duration.ofSeconds(30), () -> Duration.ofSeconds(seconds).toNanos());

    @Test
    void an_outage_is_short_only_within_the_startup_time_regardless_of_retries() {
        for (seconds = 0; seconds < 30; seconds++) {
            outages.recordFailure(PEER);
            assertThat(outages.isRestarting(PEER)).isTrue();
        }
        for (; seconds < 1000; seconds++) {
            outages.recordFailure(PEER);
            assertThat(outages.isRestarting(PEER)).isFalse();
        }
    }

    @Test
    void a_response_resets_the_outage() {
        outages.recordFailure(PEER);
        seconds = 100;
        outages.recordResponse(PEER);
        outages.recordFailure(PEER);
        seconds = 129;
        assertThat(outages.isRestarting(PEER)).isTrue();
    }

    @Test
    void a_peer_counts_as_starting_for_ten_seconds_after_its_first_response() {
        outages.recordFailure(PEER);
        for (seconds = 5; seconds < 100; seconds++) {
            outages.recordResponse(PEER);
            assertThat(outages.isRestarting(PEER)).isEqualTo(seconds < 15);
        }
    }

    @Test
    void a_peer_that_has_always_responded_is_not_starting() {
        outages.recordResponse(PEER);
        assertThat(outages.isRestarting(PEER)).isFalse();
    }

    @Test
    void forgets_peers_that_are_no_longer_contacted() {
        for (int port = 1; port <= 100; port++)
            outages.recordFailure(InetSocketAddress.createUnresolved("stranger", port));
        seconds = 61;
        outages.recordFailure(PEER);
        assertThat(outages.size()).isEqualTo(1);
    }
}
