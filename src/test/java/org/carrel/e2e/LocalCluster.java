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
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.FreePort;
import org.carrel.support.ProgramJar;

/// Runs a cluster of Carrel processes named `n1`, `n2` and so on, each on its own loopback address. All nodes have the
/// same cluster key, the same users and the app `hello`.
final class LocalCluster implements AutoCloseable {
    private final Path directory;
    private final UnaryOperator<String> signIn;
    private final String extraSettings;
    private final List<String> program;
    private final List<RunningCarrel> nodes = new ArrayList<>();

    /// Starts a cluster.
    /// @param network the first three octets and a dot; must be unique to the test, because tests may run
    ///     concurrently
    LocalCluster(String network, int count) throws Exception {
        this(network, count, portal -> "");
    }

    /// Starts a cluster with additional sign-in settings.
    /// @param signIn returns those settings for all nodes, given the first node's portal URL
    LocalCluster(String network, int count, UnaryOperator<String> signIn) throws Exception {
        this(network, count, signIn, "");
    }

    /// Starts a cluster with additional settings.
    /// @param extraSettings YAML lines for all nodes; lines indented by two spaces continue the `apps` section
    LocalCluster(String network, int count, UnaryOperator<String> signIn, String extraSettings) throws Exception {
        this(network, count, signIn, extraSettings, List.of());
    }

    /// @param program the command that runs another version of Carrel, or an empty list
    LocalCluster(String network, int count, UnaryOperator<String> signIn, String extraSettings, List<String> program)
            throws Exception {
        this.program = program;
        this.signIn = signIn;
        this.extraSettings = extraSettings;
        directory = Files.createTempDirectory(Path.of("/tmp"), "ck");
        // Use the permissions of /etc/carrel, where any user can see that a key exists.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), directory.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), Instant.now());
        List<String> peerAddresses = new ArrayList<>();
        for (int i = 1; i <= count; i++) peerAddresses.add(network + i + ":" + FreePort.next());
        try {
            for (int i = 0; i < count; i++) open(i + 1, peerAddresses, hello);
            awaitUp();
        } catch (Exception | Error failed) {
            // Otherwise the next test would find the addresses in use.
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

    private void open(int number, List<String> peerAddresses, Path hello) throws Exception {
        String peerAddress = peerAddresses.get(number - 1);
        String peers = peerAddresses.stream()
                .filter(other -> !other.equals(peerAddress))
                .map(other -> '"' + other + '"')
                .collect(Collectors.joining(", "));
        RunningCarrel node = RunningCarrel.prepared("""
                node: {name: n%d}
                cluster: {key: %s, address: %s, door: %s, peers: [%s], mdns: off}
                apps:
                  hello: {kind: web, command: [%s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]}
                """.formatted(
                                number,
                                directory.resolve("key"),
                                peerAddress.substring(0, peerAddress.indexOf(':')),
                                peerAddress.substring(peerAddress.indexOf(':') + 1),
                                peers,
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                hello)
                + extraSettings);
        if (!nodes.isEmpty()) {
            // Copy the users file so that a sign-in is valid on all nodes, because the cookie is bound to the password
            // hash.
            Path users = node.state().resolve("users");
            Files.copy(nodes.getFirst().state().resolve("users"), users, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r--r--"));
        }
        node.program = program;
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
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }
}
