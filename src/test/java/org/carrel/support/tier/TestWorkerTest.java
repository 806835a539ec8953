package org.carrel.support.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.carrel.support.tier.TestWorker.Lane;
import org.junit.jupiter.api.Test;

class TestWorkerTest {
    private static final String PLAIN = "org.carrel.support.tier.TiersTest";
    private static final String WITH_NODES = "org.carrel.e2e.HomesTest";
    private static final String FILLS_MACHINE = "org.carrel.e2e.DemoNodesTest";

    @Test
    void a_worker_takes_its_own_lane_first_and_no_heavier_class() throws IOException {
        List<String> all = List.of(PLAIN, WITH_NODES, FILLS_MACHINE);

        assertThat(Lane.FILLS_MACHINE.select(all)).containsExactly(FILLS_MACHINE, WITH_NODES, PLAIN);
        assertThat(Lane.NODES.select(all)).containsExactly(WITH_NODES, PLAIN);
        assertThat(Lane.BROWSER.select(all)).containsExactly(PLAIN);
    }
}
