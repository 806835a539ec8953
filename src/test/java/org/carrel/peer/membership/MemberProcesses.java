package org.carrel.peer.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.Await;

/// Starts the cluster members of a test. Closing this object stops the members and deletes their directories.
public final class MemberProcesses implements AutoCloseable {
    /// The timeout is generous because the machine may be busy with other tests.
    static final int TIMEOUT_SECONDS = 90;

    interface Network {
        /// Returns the arguments to put before a command, so that it runs on the given machine.
        List<String> commandPrefix(int number);

        String address(int number);
    }

    /// A network of unused loopback addresses: 127.x.y.1, 127.x.y.2 and so on.
    static final Network LOOPBACK = new Network() {
        private final String net = loopbackPrefix();

        @Override
        public List<String> commandPrefix(int number) {
            return List.of();
        }

        @Override
        public String address(int number) {
            return net + number;
        }
    };

    /// Returns a loopback address prefix that is specific to this JVM. Concurrent test runs need separate addresses
    /// because they all use the default ports.
    public static String loopbackPrefix() {
        long pid = ProcessHandle.current().pid();
        return "127." + (64 + pid / 250 % 128) + "." + pid % 250 + ".";
    }

    private final Network network;
    private final boolean mdns;
    private final Path directory;
    private final List<MemberProcess> started = new ArrayList<>();

    MemberProcesses(Network network, boolean mdns) throws IOException {
        this.network = network;
        this.mdns = mdns;
        directory = Files.createTempDirectory("cm");
        ClusterKey.create(directory.resolve("key"), new ClusterName("test"), Instant.now());
    }

    /// @param peers the numbers of the nodes to configure as the new member's peers
    MemberProcess start(int number, int... peers) throws IOException {
        List<String> peerAddresses = new ArrayList<>();
        for (int peer : peers) peerAddresses.add(network.address(peer));
        MemberProcess member = MemberProcess.start(
                network.commandPrefix(number), number, network.address(number), mdns, directory(number), peerAddresses);
        started.add(member);
        return member;
    }

    Path directory(int number) {
        return directory.resolve("n" + number);
    }

    /// Waits until all members simultaneously report the same island and see each other as up. Returns the island's
    /// ID.
    static String awaitOneCluster(List<MemberProcess> members, int seconds) throws Exception {
        try {
            Await.until("one cluster", Duration.ofSeconds(seconds), () -> isOneCluster(members));
        } catch (AssertionError apart) {
            String seen = members.stream()
                    .map(member -> member.name + ": " + member.last())
                    .collect(Collectors.joining("; "));
            throw new AssertionError(apart.getMessage() + ": " + seen, apart);
        }
        return members.getFirst().last().island();
    }

    private static boolean isOneCluster(List<MemberProcess> members) {
        String island = members.getFirst().last().island();
        return members.stream()
                .map(MemberProcess::last)
                .allMatch(line ->
                        line.isMember() && line.island().equals(island) && line.count("up") == members.size() - 1);
    }

    String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> directories = Files.list(directory)) {
            for (Path one : directories.sorted().toList())
                if (Files.exists(one.resolve("log")))
                    all.append("== ")
                            .append(one.getFileName())
                            .append('\n')
                            .append(Files.readString(one.resolve("log")));
        }
        return all.toString();
    }

    @Override
    public void close() throws IOException {
        started.forEach(MemberProcess::close);
        if (Boolean.getBoolean("carrel.keep")) {
            System.out.println("kept: " + directory);
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
