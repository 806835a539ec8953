package org.carrel.e2e;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.support.FreePort;
import org.carrel.support.ProgramJar;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;

/// Programs with one cluster key, each at an address of this machine: `n1`, `n2` and so on, with the app `hello` and
/// the same users.
final class LocalCluster implements AutoCloseable {
    private final Path above;
    private final UnaryOperator<String> signIn;
    private final String more;
    private final List<RunningCarrel> nodes = new ArrayList<>();

    /// @param network three numbers and a dot, of one test alone: another one may run beside it
    LocalCluster(String network, int count) throws Exception {
        this(network, count, portal -> "");
    }

    /// @param signIn more settings of that section, for all nodes, by the first one's portal
    LocalCluster(String network, int count, UnaryOperator<String> signIn) throws Exception {
        this(network, count, signIn, "");
    }

    /// @param more lines of the settings of all nodes; they may go on with `apps`, by two blanks
    LocalCluster(String network, int count, UnaryOperator<String> signIn, String more) throws Exception {
        this.signIn = signIn;
        this.more = more;
        above = Files.createTempDirectory(Path.of("/tmp"), "ck");
        // as /etc/carrel is: that there is a key anybody may see
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), above.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        ClusterKey.make(above.resolve("key"), new ClusterName("lab"), Instant.now());
        List<String> doors = new ArrayList<>();
        for (int i = 1; i <= count; i++) doors.add(network + i + ":" + FreePort.next());
        try {
            for (int i = 0; i < count; i++) open(i + 1, doors, hello);
            awaitUp();
        } catch (Exception | Error failed) {
            // the next test would find its addresses taken
            for (RunningCarrel node : nodes.reversed()) node.kill9();
            throw failed;
        }
    }

    void awaitUp() throws Exception {
        Set<String> all =
                IntStream.rangeClosed(1, nodes.size()).mapToObj(i -> "n" + i).collect(Collectors.toSet());
        for (RunningCarrel node : nodes)
            RunningCarrel.await("all see each other", () -> {
                Map<String, String> states = node.nodeStates();
                return states.keySet().equals(all)
                        && Set.copyOf(states.values()).equals(Set.of("up"));
            });
    }

    private void open(int number, List<String> doors, Path hello) throws Exception {
        String door = doors.get(number - 1);
        String peers = doors.stream()
                .filter(other -> !other.equals(door))
                .map(other -> '"' + other + '"')
                .collect(Collectors.joining(", "));
        RunningCarrel node = RunningCarrel.prepared("""
                node: {name: n%d}
                cluster: {key: %s, address: %s, door: %s, peers: [%s], mdns: off}
                apps:
                  hello: {kind: web, command: [%s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]}
                """.formatted(
                                number,
                                above.resolve("key"),
                                door.substring(0, door.indexOf(':')),
                                door.substring(door.indexOf(':') + 1),
                                peers,
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                hello)
                + more);
        if (!nodes.isEmpty()) {
            // so that a sign-in at one is one at the others: its cookie names the account's password
            Path users = node.state().resolve("users");
            Files.copy(nodes.getFirst().state().resolve("users"), users, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r--r--"));
        }
        nodes.add(node);
        Path settings = node.state().resolve("carrel.yaml");
        Files.writeString(
                settings,
                Files.readString(settings)
                        .replace(
                                "{file: users}",
                                "{file: users" + signIn.apply(nodes.getFirst().portal()) + "}"));
        node.startAgain();
    }

    List<RunningCarrel> nodes() {
        return nodes;
    }

    @Override
    public void close() throws Exception {
        for (RunningCarrel node : nodes.reversed()) node.close();
        try (Stream<Path> all = Files.walk(above)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }
}
