package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// The scenario `cluster-burst`: many sessions start within a few seconds on real Carrel processes. The gateways run
/// no sessions, and the nodes differ in size. Each session is a small server in Perl. The parameters `begins`,
/// `machines` and `gateways` set the size. `warm=600` first starts and ends 600 sessions, a few at a time, so that the
/// burst reaches processes that are warmed up. `bursts=3` runs the burst three times. With `together=true`, the nodes
/// share one JVM, and the gateways share another, except for the last gateway, which is killed.
@LongScenario("cluster-burst")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
class BurstOfPrograms {
    private static final int STARTS = Integer.getInteger("carrel.begins", 60);
    private static final int MACHINES = Integer.getInteger("carrel.machines", 3);
    private static final int GATEWAYS = Integer.getInteger("carrel.gateways", 2);
    private static final int BURSTS = Integer.getInteger("carrel.bursts", 1);
    private static final int WARM = Integer.getInteger("carrel.warm", 0);
    private static final int WARM_AT_ONCE = 4;
    private static final boolean TOGETHER = Boolean.getBoolean("carrel.together");
    private static final int[] SESSION_CAPACITIES = {40, 60, 60, 80, 100, 160};
    /// This interval gives 300 starts in 10 seconds.
    private static final int MILLIS_BETWEEN = 33;
    private static final String NET = MemberProcesses.loopbackPrefix();
    private static final List<String> USERS = List.of("ada", "ben", "admin");
    private static final String SERVER = "socket(S,AF_UNIX,SOCK_STREAM,0);bind(S,sockaddr_un($ARGV[0]));listen(S,64);"
            + "while(accept(C,S)){sysread(C,$b,4096);syswrite(C,qq(HTTP/1.1 200 OK\\r\\nContent-Length: 2\\r\\n"
            + "Connection: close\\r\\n\\r\\nok));close C}";

    private final List<RunningCarrel> machines = new ArrayList<>();
    private final List<RunningCarrel> gateways = new ArrayList<>();
    private Path key;
    /// Makes the tickets of each round unique, because a ticket is valid for only one start.
    private int round;

    @BeforeAll
    void open() throws Exception {
        Path above = Files.createTempDirectory("ck");
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        key = above.resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), Instant.now());
        for (int i = 1; i <= MACHINES; i++) machines.add(prepared(i));
        for (int i = 1; i <= GATEWAYS; i++) gateways.add(prepared(MACHINES + i));
        if (TOGETHER) {
            RunningCarrel.startTogether(machines);
            RunningCarrel.startTogether(gateways.subList(0, GATEWAYS - 1));
            RunningCarrel.startTogether(gateways.subList(GATEWAYS - 1, GATEWAYS));
        } else
            try (ExecutorService starting = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<?>> starts = new ArrayList<>();
                for (RunningCarrel each : all())
                    starts.add(starting.submit(() -> {
                        each.startAgain();
                        return null;
                    }));
                for (Future<?> each : starts) each.get();
            }
        for (RunningCarrel gateway : gateways) {
            RunningCarrel.await("a whole cluster", () -> allUp(gateway));
            for (String user : USERS) gateway.token(user);
        }
        for (RunningCarrel machine : machines) for (String user : USERS) machine.token(user);
        warm();
    }

    private void warm() throws Exception {
        for (int done = 0; done < WARM; done += STARTS) {
            try (ExecutorService users = Executors.newFixedThreadPool(WARM_AT_ONCE)) {
                List<Future<Long>> placements = new ArrayList<>();
                for (int i = 0; i < Math.min(STARTS, WARM - done); i++) {
                    int user = i;
                    placements.add(users.submit(() -> startSession(user, "stub", gateways.get(user % GATEWAYS))));
                }
                for (Future<Long> each : placements) each.get();
            }
            endAll();
        }
    }

    @AfterAll
    void close() throws Exception {
        for (RunningCarrel carrel : gateways) carrel.close();
        for (RunningCarrel carrel : machines) carrel.close();
        try (Stream<Path> all = Files.walk(key.getParent())) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }

    @AfterEach
    void endAll() throws Exception {
        round++;
        for (int i = 0; i < MACHINES; i++) {
            String name = "n" + (i + 1);
            RunningCarrel machine = machines.get(i);
            for (JsonNode session : get(machine, "/api/v1/sessions?all=true").path("items"))
                if (session.path("node").asText().equals(name))
                    machine.send(
                            "admin",
                            "DELETE",
                            "/api/v1/sessions/" + session.path("id").asText(),
                            "");
            RunningCarrel.await(
                    "nothing on " + name, () -> sessions(machine, name).isEmpty());
        }
    }

    @Test
    void a_burst_fills_the_nodes_evenly_and_starts_each_session_once() throws Exception {
        for (int i = 0; i < BURSTS; i++) {
            if (i > 0) endAll();
            burst();
        }
    }

    private void burst() throws Exception {
        List<Long> waits = new ArrayList<>();
        try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> placements = new ArrayList<>();
            for (int i = 0; i < STARTS; i++) {
                int user = i;
                placements.add(users.submit(() -> startSession(user, "stub", gateways.get(user % GATEWAYS))));
                // Every tenth user sends the request again, to another gateway.
                if (user % 10 == 0) users.submit(() -> startSession(user, "stub", gateways.get((user + 1) % GATEWAYS)));
                TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN);
            }
            for (Future<Long> each : placements) waits.add(each.get());
        }
        Map<String, Integer> live = awaitAllLive();
        double mean = STARTS / (double) totalCapacity();
        double fullest = 0;
        for (int i = 0; i < MACHINES; i++) {
            double fill = live.getOrDefault("n" + (i + 1), 0) / (double) SESSION_CAPACITIES[i];
            assertThat(fill).isLessThanOrEqualTo(1);
            fullest = Math.max(fullest, fill);
        }
        waits.sort(null);
        System.out.printf(
                Locale.ROOT,
                "burst: %d begins in %.1f s at %d gateways for %d machines: fullest/mean %.3f, placed median %.0f ms,"
                        + " p99 %.0f ms%n",
                STARTS,
                STARTS * MILLIS_BETWEEN / 1e3,
                GATEWAYS,
                MACHINES,
                fullest / mean,
                waits.get(STARTS / 2) / 1e6,
                waits.get(STARTS * 99 / 100) / 1e6);
        // Allow more imbalance in a small burst, in which a single session has a large effect.
        assertThat(fullest / mean).isLessThanOrEqualTo(STARTS >= 300 ? 1.10 : 1.35);
    }

    @Test
    void no_session_is_lost_or_duplicated_during_failures_and_configuration_changes() throws Exception {
        RunningCarrel killed = gateways.getLast();
        RunningCarrel flapping = machines.getLast();
        try {
            burstWithFaults(killed, flapping);
            awaitAllLive();
        } finally {
            signal(flapping, "CONT");
            killed.startAgain();
        }
        RunningCarrel.await("a whole cluster again", () -> allUp(killed));
        // No reservation may remain: each node must count only the sessions that it runs.
        for (int i = 0; i < MACHINES; i++) {
            String name = "n" + (i + 1);
            RunningCarrel machine = machines.get(i);
            RunningCarrel.await(name + " has committed what runs", () -> {
                JsonNode node = get(machine, "/api/v1/nodes/" + name);
                return node.get("sessions").asInt() == sessions(machine, name).size()
                        && node.get("starting").asInt() == 0
                        && node.get("queued").asInt() == 0;
            });
        }
    }

    private void burstWithFaults(RunningCarrel killed, RunningCarrel flapping) throws Exception {
        try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> placements = new ArrayList<>();
            for (int i = 0; i < STARTS; i++) {
                int user = i;
                String app = i > STARTS / 2 && i % 5 == 0 ? "late" : "stub";
                placements.add(users.submit(() -> startSession(user, app, gateways.get(user % GATEWAYS))));
                if (i == STARTS / 5) signal(flapping, "STOP");
                if (i == STARTS / 4) killed.kill9();
                if (i == STARTS / 3) users.submit(() -> drain(true));
                if (i == STARTS / 2) for (RunningCarrel each : all()) addLateApp(each);
                if (i == STARTS * 2 / 3) signal(flapping, "CONT");
                if (i == STARTS * 3 / 4) users.submit(() -> drain(false));
                TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN);
            }
            for (Future<Long> each : placements) each.get();
        }
    }

    /// Starts a session. A rejected or unanswered request is retried at the next gateway with the same ticket.
    /// @return the nanoseconds until the session was placed
    private long startSession(int user, String app, RunningCarrel first) throws Exception {
        long startedAt = System.nanoTime();
        String who = USERS.get(user % USERS.size());
        String ticket = "t" + round + "-" + user;
        int at = gateways.indexOf(first);
        for (int tries = 0; ; tries++) {
            RunningCarrel gateway = gateways.get((at + tries) % GATEWAYS);
            try {
                HttpResponse<String> answer = gateway.send(
                        who,
                        "POST",
                        "/api/v1/sessions",
                        "{\"app\":\"%s\",\"name\":\"k%d\",\"queue\":true,\"ticket\":\"%s\"}"
                                .formatted(app, user, ticket));
                if (answer.statusCode() / 100 == 2) return System.nanoTime() - startedAt;
                if (tries > 200) throw new AssertionError(answer.body());
                // A 404 is retried because a new app takes a moment to reach every node.
                if (!Set.of(503, 404, 409).contains(answer.statusCode())) throw new AssertionError(answer.body());
            } catch (IOException gone) {
                if (tries > 200) throw gone;
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private Void drain(boolean on) throws Exception {
        gateways.getFirst().send("admin", "POST", "/api/v1/nodes/n1/" + (on ? "drain" : "undrain"), "");
        return null;
    }

    /// Waits until all sessions are listed, and returns the count per node. A node's list lags slightly behind its
    /// agent.
    private Map<String, Integer> awaitAllLive() throws Exception {
        Map<String, Integer> live = new TreeMap<>();
        try {
            Await.until("all are there", () -> {
                live.putAll(live());
                return live.values().stream().mapToInt(it -> it).sum() == STARTS;
            });
        } catch (AssertionError notAll) {
            throw new AssertionError(live + ", and ended: " + ended(), notAll);
        }
        return live;
    }

    /// Returns the number of live sessions that each node reports for itself. Asserts that no session key occurs
    /// twice.
    private Map<String, Integer> live() throws Exception {
        Map<String, Integer> live = new TreeMap<>();
        Set<String> keys = new HashSet<>();
        for (int i = 0; i < MACHINES; i++) {
            String name = "n" + (i + 1);
            List<String> here = sessions(machines.get(i), name);
            live.put(name, here.size());
            for (String session : here)
                assertThat(keys.add(session)).as("twice: " + session).isTrue();
        }
        return live;
    }

    private static List<String> sessions(RunningCarrel machine, String name) {
        List<String> keys = new ArrayList<>();
        for (JsonNode session : get(machine, "/api/v1/sessions?all=true").path("items"))
            if (session.path("node").asText().equals(name)
                    && !session.path("state").asText().equals("ended"))
                keys.add(session.path("owner").asText() + " "
                        + session.path("app").asText() + " "
                        + session.path("name").asText());
        return keys;
    }

    /// Returns the sessions that ended without being stopped by the test.
    private List<String> ended() {
        List<String> ended = new ArrayList<>();
        for (int i = 0; i < MACHINES; i++) {
            String name = "n" + (i + 1);
            for (JsonNode session :
                    get(machines.get(i), "/api/v1/sessions?all=true").path("items"))
                if (session.path("node").asText().equals(name)
                        && session.path("state").asText().equals("ended")
                        && !session.path("reason").asText().contains("admin")) ended.add(session.toString());
        }
        return ended;
    }

    private static JsonNode get(RunningCarrel carrel, String path) {
        try {
            return carrel.get("admin", path);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean allUp(RunningCarrel seenFrom) {
        Map<String, String> states = new HashMap<>(seenFrom.nodeStates());
        return states.size() == MACHINES + GATEWAYS && states.values().stream().allMatch("up"::equals);
    }

    private List<RunningCarrel> all() {
        return Stream.concat(machines.stream(), gateways.stream()).toList();
    }

    private int totalCapacity() {
        int places = 0;
        for (int i = 0; i < MACHINES; i++) places += SESSION_CAPACITIES[i];
        return places;
    }

    private static void signal(RunningCarrel carrel, String name) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(carrel.pid()))
                .start()
                .waitFor();
    }

    /// Adds the app "late" to a running node.
    private static void addLateApp(RunningCarrel carrel) throws IOException {
        Path fresh = Files.createDirectory(carrel.apps().resolve(".late"));
        Files.writeString(fresh.resolve("carrel.yaml"), app());
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.move(fresh, carrel.apps().resolve("late"));
    }

    private static String app() {
        return "{kind: web, cpu: 0.01, memory: 16M, command: "
                + json(List.of("perl", "-MSocket", "-e", SERVER, "{socket}")) + "}\n";
    }

    private static String json(List<String> arguments) {
        try {
            return new ObjectMapper().writeValueAsString(arguments);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private RunningCarrel prepared(int number) throws Exception {
        boolean gateway = number > MACHINES;
        int places = gateway ? 0 : SESSION_CAPACITIES[number - 1];
        return RunningCarrel.prepared("""
                node: {name: %1$s%2$d, roles: [%6$s], capacity: {sessions: %3$d, memory: %4$dM, cpu: 64, starts: 2}}
                cluster: {key: %5$s, address: %7$s%2$d, peers: [%7$s1, %7$s2]}
                apps:
                  stub: %8$s
                """.formatted(
                        gateway ? "g" : "n",
                        number,
                        places,
                        Math.max(64, places * 16),
                        key,
                        gateway ? "gateway" : "agent, gateway",
                        NET,
                        app()));
    }
}
