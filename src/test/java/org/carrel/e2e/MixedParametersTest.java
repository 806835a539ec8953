package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.carrel.feature.publishing.schedules.RunDetails;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Requests runs with parameters in a cluster in which one of two nodes has version 0.10.0.
@LongScenario("mixed-parameters")
@Needs({Needs.Thing.NAMESPACES, Needs.Thing.IPTABLES, Needs.Thing.PYTHON})
class MixedParametersTest {
    private static final Map<String, Object> NORTH = Map.of("region", "north");
    private static final String SCRIPT = """
    import json, os, time
    parameters = json.loads(os.environ.get("CARREL_PARAMETERS", "{}"))
    print(parameters.get("region"))
    time.sleep(parameters.get("seconds", 0))
    """;

    @Test
    void an_old_node_never_runs_a_report_without_its_parameters() throws Exception {
        try (ThreeMachines lab = new ThreeMachines(0)) {
            RunningCarrel current = lab.node(1);
            RunningCarrel old = lab.node(2);
            current.startAgain();
            PublishClient owner = PublishClient.of(current, "admin");
            String guid = owner.create("sales");
            assertThat(owner.publish(
                                    guid,
                                    Map.of("manifest.json", PublishClient.manifest("python-script"), "a.py", SCRIPT))
                            .error())
                    .isEmpty();
            var schedule =
                    Map.of("frequency", "monthly", "day", 1, "time", "03:00", "zone", "UTC", "parameters", NORTH);
            assertThat(CustomRuns.post(owner, guid + "/schedule", schedule).statusCode())
                    .isEqualTo(200);

            old.program = List.of(System.getProperty("carrel.from") + "/carrel");
            old.startAgain();
            PublishClient atOld = owner.at(old);
            ThreeMachines.awaitLong(
                    "the old gateway is known",
                    () -> CustomRuns.post(owner, guid + "/schedule", schedule).statusCode() == 409);
            assertThat(CustomRuns.post(atOld, guid + "/schedule", schedule).statusCode())
                    .isEqualTo(400);
            assertThat(CustomRuns.post(atOld, guid + "/custom-runs", Map.of("parameters", NORTH))
                            .statusCode())
                    .isEqualTo(404);
            // Version 0.10.0 takes over a run at once if it has no report from the run's gateway yet.
            ThreeMachines.awaitLong(
                    "the old node knows both gateways",
                    () -> old.get("admin", "/api/v1/nodes").findValues("roles").stream()
                                    .filter(roles -> roles.toString().contains("gateway"))
                                    .count()
                            == 2);
            RunDetails done = CustomRuns.await(current, guid, CustomRuns.start(owner, guid, NORTH));
            assertThat(done.lines()).contains("north");
            assertThat(done.run().parameters()).isEqualTo(NORTH);
            assertThat(old.get("admin", "/api/v1/published/sales/schedule").has("schedule"))
                    .isFalse();

            assertThat(current.command("drain", "n1").status()).isZero();
            assertThat(CustomRuns.await(current, guid, CustomRuns.start(owner, guid, NORTH))
                            .run()
                            .error())
                    .contains("on n2, Carrel is too old for parameters");
            assertThat(current.command("undrain", "n1").status()).isZero();

            String interrupted = CustomRuns.start(owner, guid, Map.of("seconds", 300));
            lab.cutPower(1);
            assertThat(CustomRuns.await(old, guid, interrupted).run().error())
                    .contains("cannot pass on the parameters");
        }
    }
}
