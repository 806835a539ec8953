package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class GossipPacerTest {
    @Test
    void gossip_ends_some_rounds_after_all_nodes_have_seen_a_change() {
        assertThat(GossipPacer.nextDelay(10, true)).isPresent();
        assertThat(GossipPacer.nextDelay(12, true)).isEmpty();
    }

    @Test
    void gossip_continues_every_second_while_a_node_has_not_seen_a_change() {
        assertThat(GossipPacer.nextDelay(100_000, false)).contains(Duration.ofSeconds(1));
    }
}
