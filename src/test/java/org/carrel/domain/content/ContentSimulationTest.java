package org.carrel.domain.content;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ContentSimulationTest {
    @Test
    void needed_content_reaches_every_node_intact_and_only_the_rest_is_deleted() {
        assertThat(ContentSimulation.brokenBy(ContentSimulation.SEEDS)).isEmpty();
    }
}
