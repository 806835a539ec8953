package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.api.ApiProtocol;
import org.carrel.compatibility.InterfaceFacts;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.compatibility.TableFacts;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.TestRequest;
import org.carrel.support.tier.LongScenario;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Compares the interfaces that only a running server shows with those of every recorded release: metrics, and the
/// paths of the APIs that imitate other systems. The other interfaces are in `compatibility/InterfacesTest`.
/// Only root can start a cluster node.
@Needs({Thing.ROOT, Thing.PERL})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServerInterfacesTest {
    private static final String METRICS = "metrics.txt";
    private static final String PATHS = "compatibility-apis.txt";
    private static final String TABLES = "local-tables.txt";

    private static ServerWithEveryFeature server;

    @BeforeAll
    static void open() throws Exception {
        server = ServerWithEveryFeature.start(List.of());
    }

    @AfterAll
    static void close() throws Exception {
        if (server != null) server.close();
    }

    @Test
    void released_metrics_tables_and_paths_of_compatibility_apis_still_exist() throws Exception {
        RecordedRelease.assertCompatible(
                METRICS, MetricFacts.collect(server), "Dashboards and alerts rely on metric names and labels.");
        RecordedRelease.assertCompatible(
                PATHS,
                CompatibilityApiFacts.collect(server),
                "Clients of the systems that Carrel imitates must still work.");
        RecordedRelease.assertCompatible(TABLES, localTables(server.carrel()), "Scripts read columns by position.");
    }

    /// Collects the tables of the commands that work only through the local socket.
    private static InterfaceFacts localTables(RunningCarrel carrel) throws Exception {
        RunningCarrel.CommandResult applied = carrel.command("apply", "--yes");
        assertThat(applied.status()).as(applied.output()).isZero();
        InterfaceFacts facts = new InterfaceFacts();
        for (String command : List.of("apply --list", "end-term admin"))
            TableFacts.addTables(
                    facts, command, carrel.command(command.split(" ")).output());
        return facts;
    }

    /// The tests of access rules and of the OpenAPI document see only the routes that the fixture lists. This
    /// test runs first, because the other test applies settings.
    @Test
    @Order(1)
    void the_api_fixture_has_the_same_operations_as_a_real_server() throws Exception {
        JsonNode real = server.carrel()
                .json(server.portal()
                        .send("GET", ApiProtocol.OPENAPI, Map.of(), "")
                        .body());
        JsonNode fixture = RestApiFixture.body(new RestApiFixture().send(TestRequest.get(ApiProtocol.OPENAPI)));
        assertThat(operations(fixture))
                .as("the operations of RestApiFixture")
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(operations(real));
    }

    private static List<String> operations(JsonNode document) {
        List<String> operations = new ArrayList<>();
        for (var path : document.get("paths").properties())
            for (var method : path.getValue().properties())
                operations.add(method.getKey() + " " + path.getKey() + " "
                        + method.getValue().path("operationId").asText());
        return operations;
    }

    @Test
    @LongScenario("record-release")
    void record_a_release() throws Exception {
        try (ServerWithEveryFeature old = ServerWithEveryFeature.start(StoredState.releasedProgram())) {
            RecordedRelease.toRecord().record(METRICS, MetricFacts.collect(old));
            RecordedRelease.toRecord().record(PATHS, CompatibilityApiFacts.collect(old));
            RecordedRelease.toRecord().record(TABLES, localTables(old.carrel()));
        }
    }
}
