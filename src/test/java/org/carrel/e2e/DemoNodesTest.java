package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.carrel.session.kind.Qap;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `carrel demo` as root: three programs, one cluster.
@Tag("slow")
@Needs(Thing.ROOT)
class DemoNodesTest {
    private static final Pattern OTHER = Pattern.compile("n[23] at http://localhost:(\\d+)/, process (\\d+)");

    @Test
    void what_runs_on_another_node_is_used_at_the_first_and_ends_with_the_demo() throws Exception {
        List<ProcessHandle> others;
        try (RunningCarrel carrel = RunningCarrel.quietDemoAt(threePorts(), "--nodes", "3")) {
            RunningCarrel.await(
                    "the demo says where its nodes are",
                    () -> OTHER.matcher(carrel.outputText()).results().count() == 2);
            Matcher said = OTHER.matcher(carrel.outputText());
            others = said.results()
                    .map(one -> ProcessHandle.of(Long.parseLong(one.group(2))).orElseThrow())
                    .toList();
            int second = carrel.port + 1;
            RunningCarrel.await("the second node serves", () -> answers(second));
            String token = carrel.tokenAt(second, "ada");
            String begun = RawHttp.send(
                            second,
                            "localhost:" + second,
                            "POST",
                            "/api/v1/sessions",
                            "{\"app\":\"hello\",\"node\":\"n2\"}",
                            "Authorization: Bearer " + token,
                            "Content-Type: application/json")
                    .body();
            assertThat(begun).as("the answer to a start").contains("\"id\"");
            String id = carrel.json(begun).get("id").asText();
            RunningCarrel.await("the first node knows of it", () -> {
                try {
                    return carrel.send("ada", "GET", "/api/v1/sessions/" + id, "")
                                    .statusCode()
                            == 200;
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
            assertQuiet(carrel);
        }
        assertThat(others).noneMatch(ProcessHandle::isAlive);
    }

    /// The script `carrel` may add two lines to the output, which must not exceed 25.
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
            assertThat(Files.readString(log)).contains(" INFO ").doesNotContain(" WARN ", " ERROR ");
        }
    }

    @Test
    void a_demo_that_was_killed_and_started_again_ends_with_all_its_programs() throws Exception {
        List<ProcessHandle> others = new ArrayList<>();
        try (RunningCarrel carrel = RunningCarrel.demoAt(threePorts(), "--nodes", "2")) {
            int second = carrel.port + 1;
            RunningCarrel.await("the second node serves", () -> answers(second));
            others.addAll(others(carrel));
            carrel.kill9();
            carrel.startAgain();
            RunningCarrel.await(
                    "the second node is another program",
                    () -> !others.getFirst().isAlive());
            RunningCarrel.await("it serves", () -> answers(second));
            others.addAll(others(carrel));
            assertThat(others).hasSizeGreaterThan(1);
        }
        assertThat(others).noneMatch(ProcessHandle::isAlive);
    }

    /// Those the demo has told of that are there.
    private static List<ProcessHandle> others(RunningCarrel carrel) {
        return OTHER.matcher(carrel.outputText())
                .results()
                .flatMap(one -> ProcessHandle.of(Long.parseLong(one.group(2))).stream())
                .toList();
    }

    @Test
    @Needs(Thing.RSERVE)
    void programs_reach_the_r_of_every_node_at_one_port_as_the_demo_says() throws Exception {
        int port = threePorts();
        int front = port + 3;
        try (RunningCarrel carrel =
                RunningCarrel.demoAt(port, "--nodes", "3", "--rserve-port", Integer.toString(front))) {
            RunningCarrel.await("it says where", () -> carrel.outputText().contains("localhost:" + front));
            Set<Double> parents = new HashSet<>();
            RunningCarrel.await("three Rserves answer", () -> {
                // held together, so that each goes where there are fewest
                try (Qap one = connect(front);
                        Qap two = connect(front);
                        Qap three = connect(front)) {
                    for (Qap each : List.of(one, two, three)) parents.add(each.number(RserveTest.PARENT));
                    return parents.size() == 3;
                } catch (IOException notYet) {
                    return false;
                }
            });
        }
        assertThat(isFree(front)).isTrue();
    }

    private static Qap connect(int front) throws IOException {
        return Qap.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), front));
    }

    /// Below those that connections of other tests come from.
    private static int threePorts() {
        return threePorts(20_080);
    }

    static int threePorts(int from) {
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

    static boolean answers(int port) {
        try {
            return RawHttp.send(port, "localhost:" + port, "GET", "/health/live", "")
                    .statusLine()
                    .contains(" 200 ");
        } catch (Exception notYet) {
            return false;
        }
    }
}
