package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

public class PoolOverrideTest {
    public static PoolRules settings(int minFree, int max) {
        return new PoolRules(
                "lab",
                max,
                minFree,
                0,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                new IdlePolicy(Optional.of(Duration.ofMinutes(30)), Duration.ofMinutes(5), Optional.empty()),
                EngineGuarantees.EC2);
    }

    private static PoolOverride resized(PoolOverride override, int max, String by) {
        return override.resized(settings(1, 5), Optional.empty(), Optional.of(max), Instant.EPOCH, by);
    }

    @Test
    void draining_wins_over_a_concurrent_resumption_and_keeps_a_concurrent_size() {
        PoolOverride busy =
                resized(PoolOverride.NONE, 9, "z").drained(true, "z").drained(false, "z");
        assertThat(busy.merged(PoolOverride.NONE.drained(true, "a")).applyTo(settings(1, 5)))
                .isEqualTo(settings(0, 9));
    }

    @Test
    void new_numbers_in_the_settings_replace_the_chosen_size() {
        assertThat(resized(PoolOverride.NONE, 9, "a").applyTo(settings(2, 6))).isEqualTo(settings(2, 6));
    }

    @Test
    void merging_obeys_the_laws() {
        MergeLaws.check(
                PoolOverride.NONE,
                PoolOverride::merged,
                (override, by, random) -> random.nextBoolean()
                        ? resized(override, 1 + random.nextInt(4), by)
                        : override.drained(random.nextBoolean(), by));
    }
}
