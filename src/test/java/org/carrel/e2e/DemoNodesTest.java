package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `carrel demo` run as root, where three processes form one cluster.
@Tag("slow")
@Needs(Thing.ROOT)
@FillsMachine
class DemoNodesTest {
    private static final Pattern OTHER_NODE_LINE = Pattern.compile("n[23] at http://localhost:(\\d+)/, process (\\d+)");

    @Test
    @Needs(Thing.RSERVE)
    void sessions_and_rserve_on_other_nodes_are_reachable_and_all_nodes_stop_with_the_demo() throws Exception {
        int port = findFreePortRange();
        int front = port + 3;
        List<ProcessHandle> others;
        try (RunningCarrel carrel =
                RunningCarrel.quietDemoAt(port, "--nodes", "3", "--rserve-port", Integer.toString(front))) {
            RunningCarrel.await(
                    "the demo says where its nodes are",
                    () -> OTHER_NODE_LINE.matcher(carrel.outputText()).results().count() == 2);
            Matcher matcher = OTHER_NODE_LINE.matcher(carrel.outputText());
            others = matcher.results()
                    .map(one -> ProcessHandle.of(Long.parseLong(one.group(2))).orElseThrow())
                    .toList();
            assertSessionOnSecondNodeIsReachableThroughFirst(carrel);
            // The logs are checked first, because a connection that arrives before Rserve is ready may log a warning.
            assertQuiet(carrel);
            assertClientsReachRserveOnEveryNode(carrel, front);
        }
        assertThat(others).noneMatch(ProcessHandle::isAlive);
        assertThat(isFree(front)).isTrue();
    }

    private static void assertSessionOnSecondNodeIsReachableThroughFirst(RunningCarrel carrel) throws Exception {
        int second = carrel.port + 1;
        RunningCarrel.await("the second node serves", () -> isLive(second));
        String token = carrel.tokenAt(second, "ada");
        // A start is refused while a node that has not reported its sessions yet is silent.
        Await.until("the second node sees three nodes up", Duration.ofMinutes(2), () -> {
            RawHttp nodes = RawHttp.send(
                    second, "localhost:" + second, "GET", "/api/v1/nodes", "", "Authorization: Bearer " + token);
            return carrel.json(nodes.body())
                            .path("items")
                            .valueStream()
                            .filter(node -> node.path("state").asText().equals("up"))
                            .count()
                    == 3;
        });
        String response = RawHttp.send(
                        second,
                        "localhost:" + second,
                        "POST",
                        "/api/v1/sessions",
                        "{\"app\":\"hello\",\"node\":\"n2\"}",
                        "Authorization: Bearer " + token,
                        "Content-Type: application/json")
                .body();
        assertThat(response).as("the answer to a start").contains("\"id\"");
        String id = carrel.json(response).get("id").asText();
        RunningCarrel.await("the first node knows of it", () -> {
            try {
                return carrel.send("ada", "GET", "/api/v1/sessions/" + id, "").statusCode() == 200;
            } catch (Exception broken) {
                throw new IllegalStateException(broken);
            }
        });
        JsonNode session = carrel.awaitState("ada", id, "ready");
        assertThat(session.get("node").asText()).isEqualTo("n2");
        assertThat(carrel.raw("ada", id, "GET", "/who", "")).contains("ada");
        assertThat(Files.readAllLines(carrel.state().resolve("demo/n1/uids")))
                .as("one uid for a user on all nodes")
                .filteredOn(line -> line.startsWith("ada "))
                .hasSize(1);
        assertThat(carrel.state().resolve("demo/n2/uids")).doesNotExist();
    }

    /// Asserts that the demo's output is short. The limit is 25 lines, of which the `carrel` script may add two.
    private static void assertQuiet(RunningCarrel carrel) throws Exception {
        RunningCarrel.await(
                "all nodes are up", () -> carrel.nodeStates().equals(Map.of("n1", "up", "n2", "up", "n3", "up")));
        assertThat(carrel.outputText().lines().toList())
                .hasSizeLessThanOrEqualTo(23)
                .noneMatch(line -> line.contains(" INFO ") || line.contains(" WARN "))
                .endsWith(
                        "  Carrel is at   " + carrel.portal() + "/",
                        "  Sign in as     ada, ben, admin",
                        "  Password       " + RunningCarrel.PASSWORD);
        for (String node : List.of("n1", "n2", "n3")) {
            Path log = carrel.state().resolve("demo/" + node + "/output");
            assertThat(carrel.outputText()).contains(log.toString());
            assertThat(Files.readAllLines(log))
                    .as("the log of " + node)
                    .anyMatch(line -> line.contains(" INFO "))
                    .filteredOn(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                    .isEmpty();
        }
    }

    @Test
    void a_killed_and_restarted_demo_stops_all_its_processes_on_exit() throws Exception {
        List<ProcessHandle> others = new ArrayList<>();
        try (RunningCarrel carrel = RunningCarrel.demoAt(findFreePortRange(), "--nodes", "2")) {
            int second = carrel.port + 1;
            RunningCarrel.await("the second node serves", () -> isLive(second));
            others.addAll(otherNodeProcesses(carrel));
            carrel.kill9();
            carrel.startAgain();
            RunningCarrel.await(
                    "the second node is another program",
                    () -> !others.getFirst().isAlive());
            RunningCarrel.await("it serves", () -> isLive(second));
            others.addAll(otherNodeProcesses(carrel));
            assertThat(others).hasSizeGreaterThan(1);
        }
        assertThat(others).noneMatch(ProcessHandle::isAlive);
    }

    /// Returns the other nodes' processes that the demo has printed and that still exist.
    private static List<ProcessHandle> otherNodeProcesses(RunningCarrel carrel) {
        return OTHER_NODE_LINE
                .matcher(carrel.outputText())
                .results()
                .flatMap(one -> ProcessHandle.of(Long.parseLong(one.group(2))).stream())
                .toList();
    }

    private static void assertClientsReachRserveOnEveryNode(RunningCarrel carrel, int front) throws Exception {
        RunningCarrel.await("it says where", () -> carrel.outputText().contains("localhost:" + front));
        Set<Double> parents = new HashSet<>();
        RunningCarrel.await("three Rserves answer", () -> {
            // Keep all three connections open, so that each goes to the replica with the fewest connections.
            try (RawRserveClient one = connect(front);
                    RawRserveClient two = connect(front);
                    RawRserveClient three = connect(front)) {
                for (RawRserveClient each : List.of(one, two, three))
                    parents.add(each.evalNumber(RserveTest.PARENT_PID_CODE));
                return parents.size() == 3;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    private static RawRserveClient connect(int front) throws IOException {
        return RawRserveClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), front));
    }

    /// Returns the first of several consecutive free ports. They are below the ephemeral range that other tests'
    /// connections use.
    static int findFreePortRange() {
        return findFreePortRange(20_080);
    }

    static int findFreePortRange(int from) {
        return IntStream.iterate(from, port -> port < 32_000, port -> port + 10)
                .filter(first -> IntStream.range(first, first + 4).allMatch(DemoNodesTest::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket free = new ServerSocket(port)) {
            return free.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    static boolean isLive(int port) {
        try {
            return RawHttp.send(port, "localhost:" + port, "GET", "/health/live", "")
                    .statusLine()
                    .contains(" 200 ");
        } catch (Exception notYet) {
            return false;
        }
    }
}
