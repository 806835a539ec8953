package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

class WarmSessionPlanTest {
    private static final Duration TTL = Duration.ofHours(1);
    private final Instant now = Instant.parse("2026-11-22T08:00:00Z");
    private final List<Session> present = new ArrayList<>();

    private SessionId add(String loaded, Duration age, boolean ready) {
        SessionId id = NodeStateFixture.id(present.size());
        SessionState state = ready
                ? new SessionState.Ready(NodeStateFixture.workload(id))
                : new SessionState.Starting(now.plusSeconds(9), Optional.empty());
        present.add(new Session(
                id,
                PreloadedSessionKeys.of(Role.WARM, new AppId("desk"), loaded, present.size()),
                new KindId("shiny"),
                Resources.NONE,
                new NodeName("n1"),
                now.minus(age),
                state));
        return id;
    }

    private WarmSessionPlan restock(int wanted) {
        return WarmSessionPlan.of(present, "a", TTL, wanted, now);
    }

    @Test
    void starts_the_missing_sessions_and_counts_those_that_are_starting() {
        add("a", Duration.ofSeconds(5), true);
        add("a", Duration.ofSeconds(1), false);
        assertThat(restock(5)).isEqualTo(new WarmSessionPlan(3, List.of()));
    }

    @Test
    void stops_sessions_with_an_outdated_fingerprint_immediately() {
        SessionId old = add("b", Duration.ofSeconds(5), true);
        SessionId coming = add("b", Duration.ofSeconds(1), false);
        assertThat(restock(2)).isEqualTo(new WarmSessionPlan(2, List.of(old, coming)));
    }

    @Test
    void replaces_expired_sessions_one_at_a_time() {
        SessionId oldest = add("a", Duration.ofHours(3), true);
        add("a", Duration.ofHours(2), true);
        assertThat(restock(2)).as("first another one").isEqualTo(new WarmSessionPlan(1, List.of()));
        add("a", Duration.ofSeconds(1), false);
        assertThat(restock(2)).isEqualTo(new WarmSessionPlan(0, List.of()));
        present.removeLast();
        add("a", Duration.ofSeconds(2), true);
        assertThat(restock(2)).isEqualTo(new WarmSessionPlan(0, List.of(oldest)));
    }

    @Test
    void stops_surplus_sessions_after_a_delay() {
        add("a", Duration.ofSeconds(30), true);
        assertThat(restock(0)).isEqualTo(new WarmSessionPlan(0, List.of()));
        SessionId settled = add("a", Duration.ofSeconds(90), true);
        assertThat(restock(0)).isEqualTo(new WarmSessionPlan(0, List.of(settled)));
    }
}
