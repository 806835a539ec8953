package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.LoopFailures;
import org.carrel.base.LoopFailures.Failure;
import org.carrel.base.LoopGuard;
import org.carrel.launch.protocol.StarterLoopReport;
import org.carrel.peer.transport.PeerUnreachableException;
import org.carrel.support.PrivateFields;
import org.junit.jupiter.api.Test;

class LoopAlertsTest {
    private static final Duration LASTING = LoopAlerts.MIN_IO_FAILURE_DURATION;

    @Test
    void bugs_are_listed_at_once_by_name_and_count_as_one_problem() {
        Exception bug = new IllegalStateException("broken");
        List<Alert> alerts = alerts(
                new Failure("mail", bug, Duration.ZERO),
                new Failure("schedule", bug, Duration.ZERO),
                new Failure("schedule", bug, LASTING));
        assertThat(alerts).extracting(Alert::key).containsExactly("task.failed", "task.failed");
        assertThat(alerts.getFirst().what()).contains("\"mail\"", "broken");
        assertThat(alerts.getFirst().subject()).isEqualTo(alerts.getLast().subject());
    }

    @Test
    void an_io_failure_is_reported_only_if_it_lasts() {
        IOException full = new IOException("No space left on device");
        for (Exception cause : List.of(full, new UncheckedIOException(full))) {
            assertThat(alerts(new Failure("homes", cause, LASTING.minusSeconds(1))))
                    .isEmpty();
            assertThat(alerts(new Failure("homes", cause, LASTING)))
                    .extracting(Alert::key)
                    .containsExactly("task.blocked");
        }
    }

    @Test
    void an_unreachable_peer_is_never_reported() {
        IOException down = new PeerUnreachableException("down");
        for (Exception cause : List.of(down, new IOException(down), new IllegalStateException(down)))
            assertThat(alerts(new Failure("homes", cause, Duration.ofDays(7)))).isEmpty();
    }

    @Test
    void the_failures_of_the_starter_follow_the_same_rules() {
        LoopFailures ofStarter;
        LoopGuard loop;
        try (var _ = LoopFailures.openScope()) {
            ofStarter = LoopFailures.current();
            loop = new LoopGuard("starter-accept");
        }
        try (var _ = LoopFailures.openScope();
                LoopGuard starter = new LoopGuard("privileged starter")) {
            LoopAlerts node = new LoopAlerts(LoopFailures.current()::list);
            ofStarter.follow(() -> StarterLoopReport.apply(StarterLoopReport.of(ofStarter), starter));
            loop.recordFailure(new IOException("Too many open files"));
            assertThat(node.activeAlerts()).isEmpty();
            PrivateFields.set(starter, "firstFailureNanos", System.nanoTime() - LASTING.toNanos());
            loop.recordFailure(new IOException("Too many open files"));
            assertThat(node.activeAlerts()).extracting(Alert::key).containsExactly("task.blocked");
            loop.recordFailure(new IllegalStateException("broken"));
            assertThat(node.activeAlerts()).extracting(Alert::key).containsExactly("task.failed");
            loop.recordSuccess();
            assertThat(node.activeAlerts()).isEmpty();
        }
    }

    private static List<Alert> alerts(Failure... failures) {
        return new LoopAlerts(() -> List.of(failures)).activeAlerts();
    }
}
