package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests Rserve replicas on a two-node cluster through the TCP fronts of both nodes. The replicas run as their own
/// system users.
@Tag("real")
@Needs({Thing.ROOT, Thing.RSERVE})
@Timeout(120)
class RserveTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.13.";

    static final String PARENT_PID_CODE = "as.numeric(strsplit(readLines('/proc/self/stat'), ' ')[[1]][4])";

    private Path keyDirectory;
    private RunningCarrel one;
    private RunningCarrel two;
    private final Map<RunningCarrel, Integer> fronts = new HashMap<>();

    @BeforeEach
    void open() throws Exception {
        keyDirectory = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(keyDirectory, PosixFilePermissions.fromString("rwxr-xr-x"));
        ClusterKey.create(keyDirectory.resolve("key"), new ClusterName("lab"), Instant.now());
        int first = FreePort.next();
        int second = FreePort.next();
        one = up("n1", NETWORK + 1, first, NETWORK + "2:" + second);
        two = up("n2", NETWORK + 2, second, NETWORK + "1:" + first);
        for (RunningCarrel each : List.of(one, two)) {
            RunningCarrel.await("both see each other", () -> each.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
            RunningCarrel.await("both have an Rserve", () -> ready(each).size() == 2);
        }
    }

    private RunningCarrel up(String name, String address, int peerPort, String peer) throws Exception {
        int front = FreePort.next();
        RunningCarrel node =
                RunningCarrel.up("""
                node: {name: %s}
                cluster: {key: %s, address: %s, door: %d, peers: ["%s"], mdns: off}
                apps:
                  engine: {kind: rserve, per-node: 1, port: %d, memory: 200M, users: [ada], grace: 1s}
                """.formatted(name, keyDirectory.resolve("key"), address, peerPort, peer, front));
        fronts.put(node, front);
        return node;
    }

    @AfterEach
    void close() throws Exception {
        for (RunningCarrel each : new RunningCarrel[] {one, two}) {
            if (each == null) continue;
            each.command("meta", each == one ? "n1" : "n2", "service.engine=off");
            each.close();
        }
        try (Stream<Path> all = Files.walk(keyDirectory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void each_front_reaches_all_replicas_and_a_replica_crash_closes_only_its_own_connections() throws Exception {
        for (RunningCarrel gateway : List.of(one, two)) {
            try (RawRserveClient first = connect(gateway);
                    RawRserveClient second = connect(gateway)) {
                assertThat(first.evalNumber("6 * 7")).isEqualTo(42);
                assertThat(first.evalNumber(PARENT_PID_CODE)).isNotEqualTo(second.evalNumber(PARENT_PID_CODE));
                assertThat(first.evalNumber("as.numeric(system('id -u', intern = TRUE))"))
                        .as("a user of its own")
                        .isGreaterThan(0);
            }
        }
        try (RawRserveClient first = connect(one);
                RawRserveClient second = connect(one)) {
            long victim = (long) first.evalNumber(PARENT_PID_CODE);
            second.evalNumber("1");
            ProcessHandle.of(victim).orElseThrow().destroyForcibly();
            RunningCarrel.await("its connection ends", () -> !answers(first));
            assertThat(second.evalNumber("2")).isEqualTo(2);
            for (int i = 0; i < 4; i++)
                try (RawRserveClient fresh = connect(one)) {
                    assertThat(fresh.evalNumber("3")).isEqualTo(3);
                }
        }
        var launched = one.command("launch", "2", "engine");
        assertThat(launched.output()).contains("To change the number, edit per-node in the settings file");
        assertThat(launched.status()).isNotZero();
        assertThat(RawHttp.send(one.port, "localhost:" + one.port, "GET", "/service/engine/", "")
                        .statusLine())
                .as("no request reaches R")
                .doesNotContain(" 200 ");
        assertThat(two.send("admin", "POST", "/service/engine/", "evil").statusCode())
                .isIn(403, 404, 503);
        RunningCarrel.await("it is back", () -> ready(one).size() == 2);
        assertAbandonedComputationsStop();
    }

    /// Asserts that R processes whose clients were lost in a gateway crash are stopped, both on the crashed node
    /// and on the other node.
    private void assertAbandonedComputationsStop() throws Exception {
        try (RawRserveClient first = connect(one);
                RawRserveClient second = connect(one)) {
            for (RawRserveClient each : List.of(first, second)) {
                each.evalNumber("1");
                // A loop that spins would take both cores from the tests, because sessions have a large CPU share.
                each.send(RawRserveClient.EVAL, RawRserveClient.string("repeat Sys.sleep(1)"));
            }
            RunningCarrel.await(
                    "the other gateway tells of both", () -> busy(two).size() == 2);
            List<JsonNode> all = busy(two);
            assertThat(all).extracting(it -> it.get("gateway").asText()).containsOnly("n1");
            assertThat(all).extracting(it -> it.get("node").asText()).containsExactlyInAnyOrder("n1", "n2");
            assertThat(two.command("rserve").output()).contains("127.0.0.1:", "busy");
            one.kill9();
            one.startAgain();
            for (JsonNode each : all)
                RunningCarrel.await(
                        "its R is ended",
                        () -> ProcessHandle.of(each.get("pid").asLong())
                                .filter(ProcessHandle::isAlive)
                                .isEmpty());
        }
    }

    private RawRserveClient connect(RunningCarrel gateway) throws IOException {
        return RawRserveClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), fronts.get(gateway)));
    }

    private static boolean answers(RawRserveClient qap) {
        try {
            return qap.evalNumber("1") == 1;
        } catch (IOException ended) {
            return false;
        }
    }

    private static List<JsonNode> busy(RunningCarrel gateway) {
        try {
            return gateway.get("admin", "/api/v1/connections")
                    .get("items")
                    .valueStream()
                    .filter(it -> it.get("state").asText().equals("busy") && it.has("pid"))
                    .toList();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    private static List<String> ready(RunningCarrel gateway) {
        try {
            return Stream.of(gateway.get("admin", "/api/v1/services/engine").get("copies"))
                    .flatMap(copies -> copies.valueStream())
                    .filter(copy -> copy.get("state").asText().equals("ready"))
                    .map((JsonNode copy) -> copy.get("session").asText())
                    .toList();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }
}
