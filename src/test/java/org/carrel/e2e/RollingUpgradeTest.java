package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Upgrades the nodes one at a time while their sessions are used through every gateway. Clients must notice nothing
/// but a pause. Use `-Dcarrel.nodes=3 -Dcarrel.rounds=5` for the long run.
@Tag("slow")
@Needs(Thing.ROOT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FillsMachine
class RollingUpgradeTest {
    private static final String NETWORK = "127.0.23.";
    private static final int NODES = Integer.getInteger("carrel.nodes", 2);
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 1);

    private final AtomicBoolean over = new AtomicBoolean();
    private LocalCluster cluster;

    @BeforeAll
    void open() throws Exception {
        cluster = new LocalCluster(NETWORK, NODES);
    }

    @AfterAll
    void close() throws Exception {
        if (cluster != null) cluster.close();
    }

    @Test
    void sessions_are_used_through_all_gateways_while_each_node_is_upgraded() throws Exception {
        List<ContinuousClient> uses = new ArrayList<>();
        for (int i = 1; i <= NODES; i++) {
            String id = started(i, "upgraded" + i);
            for (RunningCarrel gateway : cluster.nodes()) {
                uses.addAll(requests(gateway, id));
                uses.add(ContinuousClient.echo(gateway.webSocket("ada", id, "/echo"), over));
            }
        }
        uses.forEach(ContinuousClient::start);
        for (int round = 0; round < ROUNDS; round++)
            for (RunningCarrel node : cluster.nodes()) {
                for (ContinuousClient use : uses) use.awaitProgress();
                node.upgrade();
                if (node == cluster.nodes().getFirst()) assertHistoryIsComplete(node);
                for (ContinuousClient use : uses) use.awaitProgress();
                cluster.awaitUp();
            }
        assertNobodyNoticed(uses);
    }

    @Test
    void requests_through_another_gateway_wait_while_a_node_is_restarted() throws Exception {
        List<ContinuousClient> uses = requests(cluster.nodes().getFirst(), started(NODES, "restarted"));
        uses.forEach(ContinuousClient::start);
        for (ContinuousClient use : uses) use.awaitProgress();
        RunningCarrel last = cluster.nodes().getLast();
        last.stop();
        last.startAgain();
        for (ContinuousClient use : uses) use.awaitProgress();
        assertNobodyNoticed(uses);
    }

    @Test
    void no_request_is_too_early_after_a_restart_or_after_a_change_on_the_same_gateway() throws Exception {
        RunningCarrel gateway = cluster.nodes().getFirst();
        RunningCarrel last = cluster.nodes().getLast();
        String name = "n" + NODES;
        cluster.awaitUp();
        last.kill9();
        RunningCarrel.await(
                "the failure is noticed", () -> gateway.nodeStates().get(name).equals("unreachable"));
        last.startAgain();
        String id = gateway.startAt(name, "ben", "hello", "early").get("id").asText();
        gateway.send("ben", "DELETE", "/api/v1/sessions/" + id, "");
        assertThat(gateway.get("ben", "/api/v1/sessions/" + id).get("state").asText())
                .isIn("draining", "ended");

        cluster.awaitUp();
        gateway.send("admin", "POST", "/api/v1/nodes/" + name + "/drain", "");
        assertThat(gateway.nodeStates()).containsEntry(name, "draining");
        gateway.send("admin", "POST", "/api/v1/nodes/" + name + "/undrain", "");
        gateway.startAt(name, "ben", "hello", "undrained");
    }

    /// A request that comes immediately after an upgrade must get a response from every node.
    private static void assertHistoryIsComplete(RunningCarrel gateway) throws Exception {
        long asked = System.nanoTime();
        JsonNode silent = gateway.get("ada", "/api/v1/history").get("silent");
        assertThat(silent)
                .as("after %s, with the nodes %s", Duration.ofNanos(System.nanoTime() - asked), gateway.nodeStates())
                .isEmpty();
    }

    private String started(int node, String name) throws Exception {
        cluster.awaitUp();
        return cluster.nodes()
                .getFirst()
                .startAt("n" + node, "ada", "hello", name)
                .get("id")
                .asText();
    }

    private List<ContinuousClient> requests(RunningCarrel gateway, String id) throws Exception {
        RunningCarrel.await("the gateway knows of the session", () -> isKnown(gateway, id));
        String token = "Authorization: Bearer " + gateway.token("ada");
        String host = id + ".localhost:" + gateway.port;
        String portal = "localhost:" + gateway.port;
        return List.of(
                ContinuousClient.periodicRequests(gateway.port, "GET", host, "/who", over, token),
                ContinuousClient.periodicRequests(
                        gateway.port, "POST", host, "/count", over, token, "Origin: http://" + host),
                ContinuousClient.periodicRequests(gateway.port, "GET", portal, "/api/v1/sessions/" + id, over, token));
    }

    private static boolean isKnown(RunningCarrel gateway, String id) {
        try {
            return gateway.send("ada", "GET", "/api/v1/sessions/" + id, "").statusCode() == 200;
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    private void assertNobodyNoticed(List<ContinuousClient> uses) throws InterruptedException {
        over.set(true);
        for (ContinuousClient use : uses) use.join();
        over.set(false);
        System.out.println("requests="
                + uses.stream().mapToLong(ContinuousClient::done).sum() + " longest_wait_ms="
                + uses.stream().mapToLong(ContinuousClient::longestMillis).max().orElse(0));
        assertThat(uses).allSatisfy(use -> assertThat(use.failures()).isEmpty());
    }
}
