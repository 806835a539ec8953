package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReachabilityLogTest {
    private static final SocketAddress PEER = InetSocketAddress.createUnresolved("peer.test", 7443);
    private static final List<String> FEEDS = List.of("sessions", "users", "courses");

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReachabilityLog.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private long now;
    private final ReachabilityLog reachability = new ReachabilityLog(() -> now);

    @BeforeEach
    void listen() {
        logged.start();
        logger.addAppender(logged);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(logged);
    }

    @Test
    void logs_one_info_line_for_a_peer_that_starts_later() {
        failFor(ReachabilityLog.START_GRACE.minusSeconds(1));
        respond();
        assertThat(lines()).containsExactly("INFO waiting for a peer that has not started yet");
    }

    @Test
    void warns_once_about_a_peer_that_stays_unreachable() {
        failFor(ReachabilityLog.START_GRACE.multipliedBy(3));
        respond();
        assertThat(lines())
                .containsExactly(
                        "INFO waiting for a peer that has not started yet",
                        "WARN peer is unreachable",
                        "INFO peer is reachable again");
    }

    @Test
    void warns_within_seconds_each_time_a_reachable_peer_fails() {
        for (int outage = 0; outage < 2; outage++) {
            respond();
            failFor(ReachabilityLog.RECONNECT_GRACE);
        }
        assertThat(lines()).filteredOn("WARN peer is unreachable"::equals).hasSize(2);
    }

    @Test
    void does_not_warn_if_the_connection_recovers_immediately() {
        respond();
        failFor(Duration.ofSeconds(1));
        respond();
        assertThat(lines()).containsExactly("INFO lost contact with a peer (Carrel will retry)");
    }

    @Test
    void one_feed_that_keeps_failing_is_not_hidden_by_the_others() {
        respond();
        for (int second = 0; second < 60; second++) {
            reachability.failed(PEER, "users", new PeerUnreachableException("timeout"));
            reachability.responded(PEER, "sessions");
            now += Duration.ofSeconds(1).toNanos();
        }
        assertThat(lines())
                .containsExactly("INFO lost contact with a peer (Carrel will retry)", "WARN peer is unreachable");
    }

    @Test
    void a_peer_that_is_no_longer_polled_is_forgotten() {
        respond();
        FEEDS.forEach(feed -> reachability.stopped(PEER, feed));
        failFor(ReachabilityLog.RECONNECT_GRACE);
        assertThat(lines()).containsExactly("INFO waiting for a peer that has not started yet");
    }

    private void failFor(Duration time) {
        for (int second = 0; second <= time.toSeconds(); second++) {
            FEEDS.forEach(feed -> reachability.failed(PEER, feed, new PeerUnreachableException("refused")));
            now += Duration.ofSeconds(1).toNanos();
        }
    }

    private void respond() {
        FEEDS.forEach(feed -> reachability.responded(PEER, feed));
    }

    /// Returns the log messages about this test's peer, without their fields.
    private List<String> lines() {
        return List.copyOf(logged.list).stream()
                .filter(event -> event.getFormattedMessage().contains(PEER.toString()))
                .map(event -> event.getLevel() + " " + event.getMessage().replaceAll(" peer=.*", ""))
                .toList();
    }
}
