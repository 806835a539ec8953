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
import org.carrel.session.kind.Qap;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `carrel up --end-sessions`, as a container runs it, beside another node that sees it go.
@Tag("real")
@Needs({Thing.ROOT, Thing.RSERVE})
@Timeout(120)
class EndSessionsTest {
    /// of this test alone: another one may run beside it, and members listen at a port of their own
    private static final String NETWORK = "127.0.14.";

    /// a web app that has something to do before it ends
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

    private Path above;
    private RunningCarrel stays;
    private RunningCarrel goes;
    private int front;

    @BeforeEach
    void open() throws Exception {
        above = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        ClusterKey.make(above.resolve("key"), new ClusterName("lab"), Instant.now());
        int first = FreePort.next();
        int second = FreePort.next();
        front = FreePort.next();
        stays = RunningCarrel.up(node("n1", NETWORK + 1, first, NETWORK + "2:" + second));
        goes = RunningCarrel.up(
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
        for (RunningCarrel each : List.of(stays, goes))
            RunningCarrel.await("both see each other", () -> each.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
    }

    private String node(String name, String address, int door, String peer) {
        return """
                node: {name: %s}
                cluster: {key: %s, address: %s, door: %d, peers: ["%s"], mdns: off}
                """.formatted(name, above.resolve("key"), address, door, peer);
    }

    @AfterEach
    void close() throws Exception {
        if (goes != null) goes.close();
        if (stays != null) stays.close();
        try (Stream<Path> all = Files.walk(above)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void a_stop_waits_for_who_is_connected_then_ends_sessions_gently_and_leaves_the_cluster() throws Exception {
        goes.startAt("n2", "ada", "saver", "default");
        long rserve;
        try (Qap client = Qap.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), front))) {
            rserve = (long) client.number(RserveTest.PARENT);
            ProcessHandle.of(goes.pid()).orElseThrow().destroy();
            RunningCarrel.await(
                    "it takes no more",
                    () -> "draining".equals(stays.nodeStates().get("n2")));
            assertThat(client.number("6 * 7")).as("who is connected may finish").isEqualTo(42);
        }
        // in less than `drain`: nobody is connected any more
        goes.stop();
        assertThat(ProcessHandle.of(rserve)).as("Rserve").isEmpty();
        assertThat(logs(goes.state())).contains("all is saved");
        RunningCarrel.await("it has said goodbye", () -> stays.nodeStates().equals(Map.of("n1", "up")));
    }

    private static String logs(Path state) throws IOException {
        StringBuilder said = new StringBuilder();
        try (Stream<Path> all = Files.walk(state)) {
            for (Path log : all.filter(file -> file.endsWith("log")).toList()) said.append(Files.readString(log));
        }
        return said.toString();
    }
}
