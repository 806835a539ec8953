package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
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

/// Tests the shutdown of `carrel up --end-sessions`, the mode that containers use, while a second node observes it.
@Tag("real")
@Needs({Thing.ROOT, Thing.RSERVE})
@Timeout(120)
class EndSessionsTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.14.";

    /// A web app that needs time to save its work before it exits.
    private static final String SAVER = """
            use IO::Socket::UNIX;
            $SIG{TERM} = sub { sleep 1; syswrite STDOUT, "all is saved\\n"; exit 0 };
            my $listener = IO::Socket::UNIX->new(Local => shift, Listen => 9) or die "no socket: $!";
            while (1) {
                my $client = $listener->accept or next;
                sysread $client, my $asked, 65536;
                syswrite $client, "HTTP/1.1 200 OK\\r\\nContent-Length: 0\\r\\nConnection: close\\r\\n\\r\\n";
            }
            """;

    private Path keyDirectory;
    private RunningCarrel remainingNode;
    private RunningCarrel leavingNode;
    private int front;

    @BeforeEach
    void open() throws Exception {
        keyDirectory = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(keyDirectory, PosixFilePermissions.fromString("rwxr-xr-x"));
        ClusterKey.create(keyDirectory.resolve("key"), new ClusterName("lab"), Instant.now());
        int first = FreePort.next();
        int second = FreePort.next();
        front = FreePort.next();
        remainingNode = RunningCarrel.up(node("n1", NETWORK + 1, first, NETWORK + "2:" + second));
        leavingNode = RunningCarrel.up(
                node("n2", NETWORK + 2, second, NETWORK + "1:" + first)
                        + """
                drain: 1m
                apps:
                  engine: {kind: rserve, per-node: 1, port: %d}
                  saver:
                    kind: web
                    command:
                      - perl
                      - -e
                      - |
                %s
                      - "{socket}"
                """.formatted(front, SAVER.indent(10).stripTrailing()),
                "--end-sessions");
        for (RunningCarrel each : List.of(remainingNode, leavingNode))
            RunningCarrel.await("both see each other", () -> each.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
    }

    private String node(String name, String address, int peerPort, String peer) {
        return """
                node: {name: %s}
                cluster: {key: %s, address: %s, door: %d, peers: ["%s"], mdns: off}
                """.formatted(name, keyDirectory.resolve("key"), address, peerPort, peer);
    }

    @AfterEach
    void close() throws Exception {
        if (leavingNode != null) leavingNode.close();
        if (remainingNode != null) remainingNode.close();
        try (Stream<Path> all = Files.walk(keyDirectory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void shutdown_waits_for_clients_then_stops_sessions_gracefully_and_leaves_the_cluster() throws Exception {
        leavingNode.startAt("n2", "ada", "saver", "default");
        long rserve;
        try (RawRserveClient client =
                RawRserveClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), front))) {
            rserve = (long) client.evalNumber(RserveTest.PARENT_PID_CODE);
            ProcessHandle.of(leavingNode.pid()).orElseThrow().destroy();
            RunningCarrel.await(
                    "it takes no more",
                    () -> "draining".equals(remainingNode.nodeStates().get("n2")));
            assertThat(client.evalNumber("6 * 7"))
                    .as("who is connected may finish")
                    .isEqualTo(42);
        }
        // The node stops before the `drain` period ends, because no clients remain connected.
        leavingNode.stop();
        assertThat(ProcessHandle.of(rserve)).as("Rserve").isEmpty();
        assertThat(logs(leavingNode.state())).contains("all is saved");
        RunningCarrel.await(
                "it has said goodbye", () -> remainingNode.nodeStates().equals(Map.of("n1", "up")));
    }

    private static String logs(Path state) throws IOException {
        StringBuilder output = new StringBuilder();
        try (Stream<Path> all = Files.walk(state)) {
            for (Path log : all.filter(file -> file.endsWith("log")).toList()) output.append(Files.readString(log));
        }
        return output.toString();
    }
}
