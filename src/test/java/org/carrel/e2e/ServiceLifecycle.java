package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Launches, load balances, kills, adopts and stops a service on the cluster of `TwoNodesTest`. Closing this object
/// stops the services.
final class ServiceLifecycle implements AutoCloseable {
    static final String CLUB = "club.example.org";

    private final RunningCarrel one;
    private final RunningCarrel two;

    ServiceLifecycle(RunningCarrel one, RunningCarrel two) {
        this.one = one;
        this.two = two;
    }

    @Override
    public void close() throws Exception {
        for (String service : List.of("site", "club")) launch(two, service, 0);
    }

    void run() throws Exception {
        RunningCarrel.await("both reach each other", () -> answers(one, "n2") && answers(two, "n1"));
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
}
