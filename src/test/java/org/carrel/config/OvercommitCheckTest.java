package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Resources;
import org.junit.jupiter.api.Test;

class OvercommitCheckTest {
    private static final Capacity UPGRADED = new Capacity(new Resources(2000, 8L << 30), 100, 2);
    private static final Capacity NEW = UPGRADED.withOvercommit(true);

    @Test
    void the_setting_is_suggested_only_where_it_would_work() {
        assertThat(OvercommitCheck.summary(UPGRADED, true, false)).contains("set `node.overcommit: true`");
        assertThat(OvercommitCheck.summary(UPGRADED, false, true)).doesNotContain("node.overcommit");
    }

    @Test
    void the_summary_says_why_sessions_cannot_sleep() {
        assertThat(OvercommitCheck.summary(NEW, true, true)).doesNotContain("sleep");
        assertThat(OvercommitCheck.summary(NEW, true, false)).contains("cannot sleep", "swap space");
        assertThat(OvercommitCheck.summary(NEW, false, true)).contains("cannot sleep", "memory limits");
        assertThat(OvercommitCheck.summary(Capacity.ofEngine("slurm", 9, 9), true, true))
                .contains("cannot sleep", "engine");
    }
}
