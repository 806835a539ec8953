package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;

/// Tests the message for an app whose engine no node has.
class EngineEligibilityTest {
    private static final Optional<String> SLURM = Optional.of("slurm");
    private static final KnownNode PLAIN = node("a", new Capacity(new Resources(1, 1), 1, 1), Optional.of(Set.of()));
    private static final KnownNode ENGINE = node("b", Capacity.ofEngine("slurm", 1, 1), Optional.of(Set.of()));

    private static KnownNode node(String name, Capacity capacity, Optional<Set<SessionKey>> keys) {
        return new KnownNode(
                new NodeName(name),
                KnownNode.Reach.UP,
                Instant.EPOCH,
                false,
                Set.of(),
                Map.of(),
                new NodeLoad(capacity, Resources.NONE, 0, 0, 0),
                keys);
    }

    private static Optional<String> missing(Optional<String> engine, KnownNode... nodes) {
        return Eligibility.missingEngine(new KnownNodes(List.of(nodes)), engine).map(Message::text);
    }

    @Test
    void names_the_missing_engine() {
        assertThat(missing(SLURM, PLAIN)).contains("no server is available for the engine slurm; ask an administrator");
        assertThat(missing(SLURM, PLAIN, ENGINE)).isEmpty();
    }

    @Test
    void a_gateway_is_not_a_plain_node() {
        KnownNode gateway = node("c", PLAIN.load().capacity().withSessions(0), Optional.of(Set.of()));
        assertThat(missing(Optional.empty(), ENGINE, gateway)).get().asString().contains("apps without an engine");
    }

    @Test
    void a_node_that_has_not_reported_yet_may_have_the_engine() {
        assertThat(missing(SLURM, PLAIN, node("c", new Capacity(Resources.NONE, 0, 1), Optional.empty())))
                .isEmpty();
    }
}
