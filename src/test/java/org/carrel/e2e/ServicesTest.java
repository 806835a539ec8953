package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests launching, load balancing, killing, adopting and stopping a service on a two-node cluster.
@Tag("real")
@Needs(Thing.ROOT)
class ServicesTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.11.";

    private static final String CLUB = "club.example.org";

    private final Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    private Path directory;
    private Path hello;
    private RunningCarrel one;
    private RunningCarrel two;

    @BeforeEach
    void open() throws Exception {
        directory = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), directory.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), Instant.now());
        int first = FreePort.next();
        int second = FreePort.next();
        one = RunningCarrel.up(settings("n1", NETWORK + 1, first, NETWORK + "2:" + second));
        two = RunningCarrel.up(settings("n2", NETWORK + 2, second, NETWORK + "1:" + first));
        Path users = two.state().resolve("users");
        Files.copy(one.state().resolve("users"), users, StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r--r--"));
        for (RunningCarrel each : List.of(one, two))
            RunningCarrel.await("both see each other", () -> each.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
        RunningCarrel.await("both reach each other", () -> answers(one, "n2") && answers(two, "n1"));
    }

    @AfterEach
    void close() throws Exception {
        if (two != null) {
            for (String service : List.of("site", "club")) launch(two, service, 0);
            two.close();
        }
        if (one != null) one.close();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void two_replicas_are_started_balanced_restarted_adopted_and_stopped() throws Exception {
        var result = one.command("launch", "2", "site");
        assertThat(result.output()).contains("n1 | made ready", "n2 | made ready", "replicas of site: 2");
        assertThat(result.status()).isZero();
        Map<String, String> replicas = awaitReplicas(Set.of("n1", "n2"), Map.of());
        Set<Long> processes = new HashSet<>();
        for (RunningCarrel gateway : List.of(one, two)) {
            Set<Long> through = new HashSet<>();
            RunningCarrel.await("both copies answer", () -> {
                through.add(process(gateway));
                through.remove(-1L);
                return through.size() == 2;
            });
            processes.addAll(through);
        }
        assertThat(processes).hasSize(2);

        assertRestrictedServiceRequiresHandover();

        long victim = processes.iterator().next();
        ProcessHandle.of(victim).orElseThrow().destroyForcibly();
        Set<Long> after = new HashSet<>();
        RunningCarrel.await("it is back, and everything was answered", () -> {
            after.add(process(one));
            after.removeAll(Set.of(victim, -1L));
            return after.size() == 2;
        });
        Map<String, String> again = awaitReplicas(Set.of("n1", "n2"), Map.of());
        assertThat(again.values()).hasSize(2).isNotEqualTo(replicas.values());

        one.kill9();
        one.startAgain();
        RunningCarrel.await("n1 is back", () -> two.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
        assertThat(awaitReplicas(Set.of("n1", "n2"), again)).isEqualTo(again);
        RunningCarrel.await("n1 reaches n2 again", () -> answers(one, "n2"));
        assertThat(launch(two, "site", 2)).contains("\"what\":\"done\"").doesNotContain("chosen");

        assertThat(launch(one, "site", 0)).contains("\"what\":\"done\"");
        awaitReplicas(Set.of(), Map.of());
        RunningCarrel.await(
                "nothing is left",
                () -> after.stream()
                        .noneMatch(pid -> ProcessHandle.of(pid)
                                .filter(ProcessHandle::isAlive)
                                .isPresent()));
        assertThat(RawHttp.send(two.port, "localhost:" + two.port, "GET", "/service/site/who", "")
                        .statusLine())
                .contains(" 503 ");
    }

    /// The test browser sends all its cookies to all hosts, so this also shows that the portal's cookie is not
    /// accepted on the service's host.
    private void assertRestrictedServiceRequiresHandover() throws Exception {
        assertThat(launch(one, "club", 1)).contains("\"what\":\"done\"");
        for (RunningCarrel gateway : List.of(one, two))
            RunningCarrel.await(
                    "the club is closed, and there", () -> club(gateway, "/who").contains(" 302 "));
        for (List<RunningCarrel> way : List.of(List.of(one, two), List.of(two, one))) {
            int first = way.getFirst().port;
            SignedInBrowser ada = SignedInBrowser.at(first, "ada");
            RunningCarrel.await("its users are read", () -> isKnown(ada, way.getLast()));
            String portal = SignedInBrowser.target(ada.visit(first, CLUB, "/who"));
            assertThat(portal).startsWith("/handover?service=club&host=" + CLUB);
            String enter = SignedInBrowser.target(ada.visit(way.getLast().port, "localhost", portal));
            assertThat(enter).startsWith("/.carrel/enter?");
            assertThat(ada.visit(first, CLUB, enter).head()).contains("Location: /who");
            assertThat(ada.visit(first, CLUB, "/who").body()).contains("\"user\":\"ada\"");
            assertThat(ada.visit(first, CLUB, enter).statusLine()).contains(" 400 ");
            assertThat(ada.visit(first, "localhost", "/service/club/who").head())
                    .contains("Location: //" + CLUB + ":" + first + "/who");
            String host = CLUB + ":" + first;
            try (RawWebSocket socket = new RawWebSocket(
                    first,
                    host,
                    "/echo",
                    "Authorization: Bearer " + way.getFirst().token("ben"),
                    "Origin: http://" + host)) {
                assertThat(socket.isOpen()).as(socket.statusLine).isTrue();
                socket.sendText("hello");
                assertThat(socket.await("hello"::equals)).isPresent();
            }
        }
        assertThat(launch(one, "club", 0)).contains("\"what\":\"done\"");
    }

    private static boolean isKnown(SignedInBrowser browser, RunningCarrel at) {
        try {
            return browser.me(at.port).statusLine().contains(" 200 ");
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    private static String club(RunningCarrel gateway, String path) {
        try {
            return RawHttp.send(gateway.port, CLUB + ":" + gateway.port, "GET", path, "")
                    .statusLine();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    private static boolean answers(RunningCarrel gateway, String node) {
        try {
            return gateway.send("admin", "GET", "/api/v1/nodes/" + node + "/metadata", "")
                            .statusCode()
                    == 200;
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    /// Returns the PID of the replica that serves an anonymous request, or -1 on an error response. A replica that
    /// was just killed may fail the request.
    private static long process(RunningCarrel gateway) {
        try {
            RawHttp answer = RawHttp.send(gateway.port, "localhost:" + gateway.port, "GET", "/service/site/who", "");
            if (!answer.statusLine().contains(" 200 ")) return -1;
            assertThat(answer.body()).contains("\"user\":\"nobody\"");
            return gateway.json(answer.body()).get("pid").asLong();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }

    /// Waits until both gateways report replicas on exactly these nodes.
    /// @param wanted the expected session ID for each node, or an empty map to accept any
    private Map<String, String> awaitReplicas(Set<String> nodes, Map<String, String> wanted) throws Exception {
        Map<String, String> replicas = new TreeMap<>();
        RunningCarrel.await("copies on " + nodes, () -> {
            replicas.clear();
            try {
                for (RunningCarrel gateway : List.of(one, two)) {
                    Map<String, String> seen = new TreeMap<>();
                    for (JsonNode replica :
                            gateway.get("admin", "/api/v1/services/site").get("copies"))
                        if (replica.get("state").asText().equals("ready") || nodes.isEmpty())
                            seen.put(
                                    replica.get("node").asText(),
                                    replica.get("session").asText());
                    if (!replicas.isEmpty() && !replicas.equals(seen)) return false;
                    replicas.putAll(seen);
                    if (!seen.keySet().equals(nodes)) return false;
                }
            } catch (Exception broken) {
                throw new IllegalStateException(broken);
            }
            return wanted.isEmpty() || replicas.equals(wanted);
        });
        return new TreeMap<>(replicas);
    }

    private static String launch(RunningCarrel at, String service, int replicas) throws Exception {
        return at.send("admin", "POST", "/api/v1/services/" + service, "{\"copies\":" + replicas + "}")
                .body();
    }

    private String settings(String name, String address, int peerPort, String peer) {
        return """
                node: {name: %s}
                cluster: {key: %s, address: %s, door: %d, peers: ["%s"], mdns: off}
                apps:
                  site:
                    kind: web
                    service: true
                    anonymous: true
                    memory: 200M
                    install: [/bin/sh, -c, "echo made ready"]
                    command: &hello [%s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                  club: {kind: web, service: true, host: %s, memory: 200M, command: *hello}
                """.formatted(name, directory.resolve("key"), address, peerPort, peer, java, hello, CLUB);
    }
}
