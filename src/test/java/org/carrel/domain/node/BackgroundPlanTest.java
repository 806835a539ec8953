package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.carrel.domain.node.BackgroundPlan.Memory;
import org.junit.jupiter.api.Test;

class BackgroundPlanTest {
    private static final long MIB = 1L << 20;
    private static final long USABLE = 7200 * MIB;
    private static final Memory EMPTY = new Memory(USABLE, USABLE, 0, 0, 0);
    private static final Memory FULL = new Memory(USABLE, USABLE, USABLE, 6000 * MIB, 0);

    @Test
    void a_full_node_runs_exactly_one_workload() {
        assertThat(plan(FULL).admitsAnother()).isTrue();
        assertThat(plan(FULL, 0).admitsAnother()).isFalse();
    }

    @Test
    void an_empty_node_runs_six_workloads_unless_they_are_large() {
        assertThat(plan(EMPTY, 0, 0, 0, 0, 0).admitsAnother()).isTrue();
        assertThat(plan(EMPTY, 3500, 3000).admitsAnother()).isFalse();
    }

    @Test
    void a_long_and_small_run_does_not_block_a_small_server() {
        Memory small = new Memory(1500 * MIB, 1500 * MIB, 0, 0, 0);
        assertThat(plan(small, 80).admitsAnother()).isFalse();
        var settled = new BackgroundPlan.Use(80 * MIB, 100 * MIB, BackgroundPlan.SETTLING_TIME);
        assertThat(new BackgroundPlan(small, List.of(settled)).admitsAnother()).isTrue();
    }

    @Test
    void swap_adds_no_more_than_the_sessions_hold() {
        assertThat(plan(new Memory(1500 * MIB, 1500 * MIB, 0, 100 * MIB, 4096 * MIB))
                        .limitBytes(4096 * MIB))
                .isEqualTo(1500 * MIB);
    }

    @Test
    void only_measured_use_is_charged() {
        assertThat(plan(EMPTY).chargeBytes()).isZero();
        assertThat(plan(EMPTY, 0, 160).chargeBytes()).isEqualTo(160 * MIB);
    }

    @Test
    void memory_outside_the_capacity_is_used_first() {
        assertThat(plan(new Memory(USABLE, USABLE - 1000 * MIB, 0, 0, 0), 1160).chargeBytes())
                .isEqualTo(160 * MIB);
    }

    @Test
    void the_limit_ends_at_the_free_memory_and_swap() {
        assertThat(plan(EMPTY).limitBytes(4096 * MIB)).isEqualTo(4096 * MIB);
        assertThat(plan(FULL, 200).limitBytes(4096 * MIB)).isEqualTo(1200 * MIB);
        assertThat(plan(new Memory(USABLE, USABLE, USABLE, USABLE, 900 * MIB)).limitBytes(4096 * MIB))
                .isEqualTo(900 * MIB);
    }

    @Test
    void only_the_largest_workload_stops_when_memory_runs_out() {
        assertThat(plan(FULL, 200, 800, 200).mustStop(1)).isFalse();
        assertThat(List.of(0, 1, 2))
                .filteredOn(plan(FULL, 200, 801, 200)::mustStop)
                .containsExactly(1);
    }

    @Test
    void a_small_workload_runs_even_without_free_memory() {
        BackgroundPlan plan = plan(new Memory(USABLE, USABLE, USABLE, USABLE, 0), 128);
        assertThat(plan.limitBytes(4096 * MIB)).isEqualTo(128 * MIB);
        assertThat(plan.mustStop(0)).isFalse();
    }

    private static BackgroundPlan plan(Memory memory, long... mebibytes) {
        return new BackgroundPlan(
                memory,
                LongStream.of(mebibytes)
                        .mapToObj(it -> new BackgroundPlan.Use(it * MIB, it * MIB, Duration.ZERO))
                        .toList());
    }
}
