package org.carrel.domain.idle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.idle.SleepDecision.Eligibility;
import org.carrel.domain.machine.SwapSpace;
import org.junit.jupiter.api.Test;

class SleepDecisionTest {
    private static final SwapSpace FREE = new SwapSpace(100, 100);
    private static final SwapSpace NEARLY_FULL = new SwapSpace(100, 5);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Eligibility ELIGIBLE = new Eligibility(true, false, false, 0, false);

    @Test
    void a_session_falls_asleep_after_ten_idle_minutes() {
        assertThat(decide(idleFor(10), FREE, false)).isEqualTo(new SleepDecision.FallAsleep());
    }

    @Test
    void a_recently_used_session_sleeps_only_if_its_memory_is_needed() {
        assertThat(decide(idleFor(9), FREE, false)).isEqualTo(new SleepDecision.SleepIfNeeded());
    }

    @Test
    void no_session_falls_asleep_while_swap_is_nearly_full() {
        assertThat(decide(idleFor(10), NEARLY_FULL, false)).isEqualTo(new SleepDecision.StayAwake());
    }

    @Test
    void a_sleeper_is_paged_out_only_while_swap_has_room() {
        assertThat(decide(idleFor(1), FREE, true)).isEqualTo(new SleepDecision.StayAsleep(true));
        assertThat(decide(idleFor(1), NEARLY_FULL, true)).isEqualTo(new SleepDecision.StayAsleep(false));
    }

    @Test
    void no_session_sleeps_without_swap() {
        assertThat(decide(idleFor(10), SwapSpace.NONE, false)).isEqualTo(new SleepDecision.StayAwake());
        assertThat(decide(idleFor(10), SwapSpace.NONE, true)).isEqualTo(new SleepDecision.Wake());
    }

    @Test
    void a_computation_wakes_a_sleeper() {
        ActivitySignals computing = new ActivitySignals(HOUR, HOUR, 0, false, 50);
        assertThat(decide(computing, FREE, true)).isEqualTo(new SleepDecision.Wake());
    }

    @Test
    void a_terminal_command_keeps_a_session_awake() {
        ActivitySignals command = new ActivitySignals(HOUR, HOUR, 0, false, 0, HOUR, true);
        assertThat(decide(command, FREE, false)).isEqualTo(new SleepDecision.StayAwake());
    }

    @Test
    void the_policy_can_turn_sleep_off() {
        Optional<Duration> never = Optional.empty();
        IdlePolicy sleepless = new IdlePolicy(never, HOUR, never, false, never, never);
        assertThat(ELIGIBLE.allowsSleep(IdlePolicy.DEFAULT)).isTrue();
        assertThat(ELIGIBLE.allowsSleep(sleepless)).isFalse();
    }

    @Test
    void one_unmet_condition_rules_out_sleep() {
        List<Eligibility> ineligible = List.of(
                new Eligibility(false, false, false, 0, false),
                new Eligibility(true, true, false, 0, false),
                new Eligibility(true, false, true, 0, false),
                new Eligibility(true, false, false, 1, false),
                new Eligibility(true, false, false, 0, true));
        assertThat(ineligible).noneMatch(it -> it.allowsSleep(IdlePolicy.DEFAULT));
    }

    private static SleepDecision decide(ActivitySignals signals, SwapSpace swap, boolean isAsleep) {
        return SleepDecision.decide(IdlePolicy.DEFAULT, signals, swap, isAsleep);
    }

    private static ActivitySignals idleFor(int minutes) {
        return new ActivitySignals(HOUR, Duration.ofMinutes(minutes), 0, false, 0);
    }
}
