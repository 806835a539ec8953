package org.carrel.e2e;

import java.util.List;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.DefaultTier;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Compares the interfaces that only a running server shows with those of every recorded release: metrics, and the
/// paths of the APIs that imitate other systems. The other interfaces are in `compatibility/InterfacesTest`.
/// Only root can start a cluster node.
@Needs({Thing.ROOT, Thing.PERL})
class ServerInterfacesTest {
    private static final String METRICS = "metrics.txt";
    private static final String PATHS = "compatibility-apis.txt";

    @Test
    @DefaultTier
    void released_metrics_and_paths_of_compatibility_apis_still_exist() throws Exception {
        try (ServerWithEveryFeature server = ServerWithEveryFeature.start(List.of())) {
            RecordedRelease.assertCompatible(
                    METRICS, MetricFacts.collect(server), "Dashboards and alerts rely on metric names and labels.");
            RecordedRelease.assertCompatible(
                    PATHS,
                    CompatibilityApiFacts.collect(server),
                    "Clients of the systems that Carrel imitates must still work.");
        }
    }

    @Test
    @LongScenario("record-release")
    void record_a_release() throws Exception {
        try (ServerWithEveryFeature server = ServerWithEveryFeature.start(StoredState.releasedProgram())) {
            RecordedRelease.toRecord().record(METRICS, MetricFacts.collect(server));
            RecordedRelease.toRecord().record(PATHS, CompatibilityApiFacts.collect(server));
        }
    }
}
