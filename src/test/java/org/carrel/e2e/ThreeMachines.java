package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.peer.membership.VirtualLan;
import org.carrel.support.Await;

/// Runs a cluster of the nodes `n1`, `n2` and `n3`, each in its own network namespace. The apps are "stub", "desk",
/// which stores files, and the Shiny app "diary". Tests can reach each node's portal regardless of network faults
/// between the nodes.
public final class ThreeMachines implements AutoCloseable {
    public static final List<Integer> NUMBERS = List.of(1, 2, 3);
    static final Path DIARY = Path.of("src/test/resources/link/diary");
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String SET_BOOT_ID = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";

    public final VirtualLan lan = new VirtualLan(3, 0);
    /// The users in addition to ada, ben and admin.
    final List<String> users;

    private final List<RunningCarrel> nodes = new ArrayList<>();
    private final List<NamespacePortForwarder> ports = new ArrayList<>();

    /// Sets up the nodes without starting them.
    public ThreeMachines(int userCount) throws Exception {
        users = IntStream.range(0, userCount).mapToObj(i -> "u" + i).toList();
        for (int number : NUMBERS) prepare(number);
        Path key = node(1).state().resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), Instant.now());
        for (int number : List.of(2, 3)) run("cp", "-a", key, node(number).state());
    }

    private void prepare(int number) throws Exception {
        RunningCarrel node = RunningCarrel.prepared(
                """
                node: {name: n%d}
                cluster: {key: key, address: %s, peers: %s, mdns: off}
                apps:
                  stub: %s
                  desk: %s
                """.formatted(
                                number,
                                lan.address(number),
                                NUMBERS.stream().map(lan::address).toList(),
                                StubApp.settings(""),
                                StubApp.settings("files: true, ")),
                "--end-sessions");
        run("cp", "-r", DIARY, node.apps());
        String adas = RunningCarrel.USERS.lines().findFirst().orElseThrow();
        List<String> lines =
                users.stream().map(user -> adas.replaceFirst("ada", user)).toList();
        Files.write(node.state().resolve("users"), lines, StandardOpenOption.APPEND);
        // Use nsenter, because `ip netns exec` would hide the control groups.
        node.commandPrefix = List.of("nsenter", "--net=" + lan.namespace(number));
        nodes.add(node);
        ports.add(new NamespacePortForwarder(lan.namespace(number), node.port));
    }

    public void start() throws Exception {
        for (RunningCarrel node : nodes) node.startAgain();
        awaitUp();
    }

    /// Starts the cluster so that n1 can choose between both other nodes for the replicas of its homes.
    void startFirstNodeLast() throws Exception {
        for (RunningCarrel node : nodes.reversed()) node.startAgain();
        awaitUp();
    }

    /// Gives each node room for this many small sessions. Call this method before the nodes start.
    void setCapacity(int sessions) throws IOException {
        String capacity = "capacity: {sessions: %d, memory: %dM, cpu: 64}, ".formatted(sessions, sessions * 16 + 1024);
        for (RunningCarrel node : nodes) {
            Path settings = node.state().resolve("carrel.yaml");
            Files.writeString(settings, Files.readString(settings).replace("node: {", "node: {" + capacity));
        }
    }

    void startAlone(int number) throws Exception {
        Path settings = node(number).state().resolve("carrel.yaml");
        Files.writeString(settings, Files.readString(settings).replaceFirst("cluster: .*", ""));
        node(number).startAgain();
    }

    public RunningCarrel node(int number) {
        return nodes.get(number - 1);
    }

    List<RunningCarrel> nodes() {
        return nodes;
    }

    Path home(int number, String user) {
        return node(number).state().resolve("n/homes").resolve(user);
    }

    /// Returns the sessions of all users that have not ended, as the given node lists them.
    List<JsonNode> sessions(int number) throws Exception {
        return node(number)
                .get("admin", "/api/v1/sessions?all=true")
                .get("items")
                .valueStream()
                .filter(session -> !session.get("state").asText().equals("ended"))
                .toList();
    }

    /// Requests a session's root page through the given gateway, and returns the status code.
    int requestStatus(int gateway, String user, String session) throws Exception {
        RunningCarrel node = node(gateway);
        String token = "Authorization: Bearer " + node.token(user);
        RawHttp answer = RawHttp.send(
                node.port, session + ".localhost:" + node.port, "GET", "/", "", token, "Accept: application/json");
        return Integer.parseInt(answer.statusLine().split(" ", -1)[1]);
    }

    void awaitUp() throws Exception {
        for (RunningCarrel node : nodes)
            RunningCarrel.await(
                    "all see each other", () -> node.nodeStates().equals(Map.of("n1", "up", "n2", "up", "n3", "up")));
    }

    /// Waits until no node counts a session on any node. A node's report lists a session shortly after its end.
    void awaitIdle() throws Exception {
        for (RunningCarrel node : nodes)
            Await.until(
                    "all sessions have ended",
                    Duration.ofMinutes(1),
                    () -> node.get("admin", "/api/v1/nodes")
                            .get("items")
                            .valueStream()
                            .allMatch(info -> info.get("sessions").asInt() == 0));
    }

    /// Waits until this many homes have a replica. A failed copy ends the wait, because a retry is slow.
    void awaitReplicas(int homes, Duration timeout) throws Exception {
        Await.until(homes + " homes have a replica", timeout, () -> {
            TimeUnit.SECONDS.sleep(1);
            String alerts = node(1).get("admin", "/api/v1/troubles").toString();
            if (alerts.contains("could not replicate")) throw new AssertionError(alerts);
            JsonNode all = node(1).get("admin", "/api/v1/homes").path("items");
            return all.valueStream()
                            .filter(it -> !it.path("replicas").isEmpty())
                            .count()
                    == homes;
        });
    }

    /// Returns the bytes that the nodes have sent to each other. The ninth number of an interface counts them
    /// (proc(5)).
    long sentBytes() throws IOException {
        long bytes = 0;
        for (RunningCarrel node : nodes)
            for (String line : Files.readAllLines(Path.of("/proc/" + node.pid() + "/net/dev"))) {
                String[] fields = line.strip().split("[:\\s]+", -1);
                if (fields[0].equals("eth0")) bytes += Long.parseLong(fields[9]);
            }
        return bytes;
    }

    /// Simulates a power failure. The network is disconnected first, so that peers do not see connections close.
    public void cutPower(int number) throws Exception {
        lan.unplug(number);
        Await.until("nothing runs on n" + number, () -> {
            List<ProcessHandle> all = lan.processes(number);
            all.forEach(ProcessHandle::destroyForcibly);
            return all.isEmpty();
        });
    }

    /// Gives the node a new boot ID at its next start. Otherwise, Carrel takes a power failure for a restart.
    public void changeBootId(int number) throws IOException {
        Path file = Files.writeString(node(number).state().resolve("boot-id"), UUID.randomUUID() + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        String network = "--net=" + lan.namespace(number);
        node(number).commandPrefix =
                List.of("nsenter", network, "unshare", "--mount", "sh", "-c", SET_BOOT_ID, file.toString());
    }

    /// Polls a slow condition once a second for at most `TIMEOUT`.
    static void awaitLong(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, TIMEOUT, () -> {
            if (condition.call()) return true;
            TimeUnit.SECONDS.sleep(1);
            return false;
        });
    }

    static void run(Object... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.of(arguments).map(Object::toString).toList();
        if (new ProcessBuilder(command).start().waitFor() != 0) throw new IOException(command + " failed");
    }

    /// Stops the nodes and saves their logs in `target`.
    @Override
    public void close() throws Exception {
        try (lan) {
            for (NamespacePortForwarder port : ports) port.close();
            for (int number : NUMBERS)
                Files.writeString(
                        Path.of("target", "n" + number + ".log"), node(number).outputText());
            try (var _ = node(1);
                    var _ = node(2);
                    var _ = node(3)) {
                for (int number : NUMBERS) lan.reconnect(number);
            } finally {
                for (int number : NUMBERS) cutPower(number);
            }
        }
    }
}
