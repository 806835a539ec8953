package org.carrel.cluster.claim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.base.simulation.SimulationReport;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Use `-Dcarrel.sim.claims=N` to simulate more tasks.
class ClusterTaskTest {
    private static final List<NodeName> NODES =
            Stream.of("n1", "n2", "n3", "n4").map(NodeName::new).toList();

    @Test
    @Tag("slow")
    void the_guarantees_hold_under_partitions_restarts_and_wrong_clocks() {
        SimulationReport report = SimulationReport.ofSeeds(
                1, Long.getLong("carrel.sim.claims", 2000), seed -> SimulationReport.of(ClaimScenario.of(seed)));
        assertThat(report.found()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"certificate, n1 n2 n3 n4", "run, n4 n3 n2 n1", "branch, n2 n1 n3 n4"})
    void the_ranking_is_that_of_version_0_10(String kind, String expected) {
        assertThat(ClusterTask.of(kind, "a").rank(NODES)).map(NodeName::value).containsExactly(expected.split(" "));
    }

    /// The columns after the claim are the seconds that each gateway waits, by rank. Gateway 3 does not respond.
    @ParameterizedTest
    @CsvSource(textBlock = """
        CERTIFICATE,        ,  , 0 15 30
        CERTIFICATE, HELD,    1, - 0 -
        CERTIFICATE, EXPIRED, 1, 30 0 15
        CERTIFICATE, FAILED,  1, 15 30 0
        CERTIFICATE, FAILED,  3, 0 15 30
        RUN,         HELD,    1, 120 0 140
        RUN,         HELD,    3, 0 10 20
        BRANCH,      HELD,    1, - 0 -
        BRANCH,      FAILED,  2, 0 - -
        BRANCH,      HELD,    3, 0 - -
        ASSIGNMENT,  HELD,    1, - 0 -
        ASSIGNMENT,  HELD,    3, 0 0 0
        """)
    void the_waits_are_those_of_version_0_10(
            ClaimScenario.Style style, TaskClaim.State state, Integer holder, String expected) {
        ClusterTask task = new ClaimScenario(1, style, NODES.size(), List.of()).task();
        List<NodeName> ranked = task.rank(NODES);
        Optional<TaskClaim> claim = Optional.ofNullable(state).map(it -> new TaskClaim(ranked.get(holder), it));
        assertThat(ranked)
                .map(node -> IntStream.range(0, 200)
                        .filter(it -> task.allows(node, ranked.subList(0, 3), claim, Duration.ofSeconds(it)))
                        .mapToObj(Integer::toString)
                        .findFirst()
                        .orElse("-"))
                .containsExactly((expected + " -").split(" "));
    }
}
