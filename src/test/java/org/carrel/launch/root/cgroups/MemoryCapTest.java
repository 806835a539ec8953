package org.carrel.launch.root.cgroups;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.base.MachineMemory;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.launch.MemoryRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryCapTest {
    @ParameterizedTest
    @CsvSource({"7000, 0, 0, 7000", "16000, 0, 0, 7680", "1000, 7000, 4000, 5000", "7000, 7000, 7000, 7000"})
    void the_cap_leaves_room_for_carrel_and_for_running_sessions(long capacity, long current, long resident, long cap) {
        assertThat(MemoryCap.size(capacity << 20, 8L << 30, current << 20, resident << 20))
                .isEqualTo(cap << 20);
    }

    @Test
    void a_guarantee_is_measured_against_the_real_cap() {
        long machine = MachineMemory.CURRENT.usableBytes();
        ResourceLimits limits = new ResourceLimits(0, 0, machine).underCap(10 * machine, machine / 4 * 3);
        assertThat(MemoryRules.oomScore(limits)).isLessThan(250);
    }
}
