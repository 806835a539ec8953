package org.carrel.domain.idle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.TimeoutExtension.Conditions;
import org.carrel.domain.idle.TimeoutExtension.Facts;
import org.junit.jupiter.api.Test;

class TimeoutExtensionTest {
    private static final Instant NOW = Instant.parse("2026-11-22T08:00:00Z");
    private static final Conditions NORMAL = new Conditions(true, false, false, false);
    private static final Conditions DRAINING = new Conditions(true, true, false, false);
    private static final Conditions CROWDED_OUT = new Conditions(true, false, false, true);

    @Test
    void an_editor_that_can_sleep_outlives_the_ordinary_timeout() {
        Facts facts = new Facts(NORMAL, false, false, Optional.empty());
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Keep.class);
        assertThat(decide(facts, 0).lastExtendedAt()).contains(NOW);
    }

    @Test
    void an_editor_that_never_had_an_extension_stops_at_the_ordinary_timeout() {
        Facts facts = new Facts(DRAINING, false, false, Optional.empty());
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Stop.class);
    }

    @Test
    void an_editor_that_loses_its_extension_gets_the_whole_warning_period() {
        Facts facts = new Facts(DRAINING, false, true, Optional.of(NOW.minusSeconds(299)));
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Warn.class);
    }

    @Test
    void an_editor_stops_when_the_warning_period_ends() {
        Facts facts = new Facts(DRAINING, false, true, Optional.of(NOW.minusSeconds(300)));
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Stop.class);
    }

    @Test
    void a_sleeper_from_before_a_restart_gets_a_warning() {
        Facts facts = new Facts(DRAINING, false, true, Optional.empty());
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Warn.class);
    }

    @Test
    void a_crowded_out_editor_gets_a_warning_only_if_a_page_is_open() {
        Facts facts = new Facts(CROWDED_OUT, false, true, Optional.of(NOW));
        assertThat(decide(facts, 1).verdict()).isInstanceOf(IdleVerdict.Warn.class);
        assertThat(decide(facts, 0).verdict()).isInstanceOf(IdleVerdict.Stop.class);
    }

    @Test
    void spent_weekly_hours_end_the_extension() {
        Facts facts = new Facts(NORMAL, true, true, Optional.of(NOW));
        assertThat(decide(facts, 0).verdict().reason()).endsWith("your weekly hours are used up");
    }

    private static TimeoutExtension decide(Facts facts, int connections) {
        Duration idleTime = Duration.ofDays(1);
        ActivitySignals signals = new ActivitySignals(idleTime, idleTime, connections, false, 0);
        return TimeoutExtension.decide(IdlePolicy.DEFAULT, signals, facts, NOW);
    }
}
