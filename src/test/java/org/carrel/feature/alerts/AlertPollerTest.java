package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class AlertPollerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Alert ALERT =
            AlertType.error("disk.full", "full", "free up space").with();

    private final TestClock clock = new TestClock();
    private final AtomicInteger calls = new AtomicInteger();
    private boolean isGateway;

    private AlertPoller poller(AlertSource... sources) {
        return new AlertPoller(() -> List.of(sources), () -> isGateway, clock);
    }

    @Test
    void a_source_that_hangs_does_not_hide_the_others() throws Exception {
        CompletableFuture<List<Alert>> hung = new CompletableFuture<>();
        AlertPoller poller = poller(hung::join, () -> List.of(ALERT));
        Await.until(
                "the alert appears", () -> poller.poll(Duration.ZERO).alerts().contains(ALERT));
        assertThat(poller.poll(TIMEOUT).isComplete()).isFalse();
        hung.complete(List.of());
    }

    @Test
    void a_source_that_fails_keeps_its_alerts() {
        AlertPoller poller = poller(() -> {
            if (calls.incrementAndGet() > 1) throw new IllegalStateException("broken");
            return List.of(ALERT);
        });
        poller.poll(TIMEOUT);
        assertThat(poller.poll(TIMEOUT).alerts()).containsExactly(ALERT);
    }

    @Test
    void only_gateways_call_other_nodes_and_only_once_a_minute() {
        AlertPoller poller = poller(new AlertSource() {
            @Override
            public List<Alert> activeAlerts() {
                calls.incrementAndGet();
                return List.of();
            }

            @Override
            public Cost cost() {
                return Cost.CALLS_NODES;
            }
        });
        for (int round = 0; round < 16; round++) {
            isGateway = round >= 8;
            poller.poll(TIMEOUT);
            clock.advance(Duration.ofSeconds(15));
        }
        assertThat(calls).hasValue(2);
    }
}
