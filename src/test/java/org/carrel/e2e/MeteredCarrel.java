package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.main.MeteredMain;
import org.carrel.peer.rpc.SimulatedNeighbours;
import org.carrel.support.FreePort;
import org.carrel.support.ProgramJar;

/// Runs Carrel in a separate process with simulated peer nodes, and measures the cost of a workload. The users are
/// named `u0`, `u1` and so on, and the apps `a0`, `a1` and so on.
final class MeteredCarrel implements AutoCloseable {
    /// Makes the JIT compile code early and only once, so that small and large runs execute the same machine code.
    private static final String JIT_FLAG = "-XX:TieredStopAtLevel=1";

    private static final int MAX_SESSIONS = 250;

    final SimulatedNeighbours neighbours;
    final RunningCarrel carrel;
    /// The number of bytes that users have received.
    final LongAdder received = new LongAdder();

    private final int meter = FreePort.next();

    record Size(int users, int apps, int neighbours) {}

    /// The resources that a workload used.
    /// @param sentBytes the bytes sent to users plus the bytes exchanged with other nodes
    record Cost(double cpuNanos, double allocatedBytes, double sentBytes) {}

    interface Work {
        void run() throws Exception;
    }

    MeteredCarrel(Path directory, Size size) throws Exception {
        neighbours = new SimulatedNeighbours(directory, size.neighbours());
        carrel = RunningCarrel.prepared(settings(size), "--end-sessions");
        String adas = RunningCarrel.USERS.lines().findFirst().orElseThrow().substring("ada".length());
        Files.write(
                carrel.state().resolve("users"),
                IntStream.range(0, size.users()).mapToObj(i -> "u" + i + adas).toList(),
                StandardOpenOption.APPEND);
        carrel.program = program();
        try {
            carrel.startAgain();
        } catch (Exception | AssertionError failed) {
            close();
            throw failed;
        }
    }

    private String settings(Size size) throws IOException {
        String peers = neighbours.peers().stream()
                .map(peer -> "\"127.0.0.1:" + peer.getPort() + '"')
                .collect(Collectors.joining(", "));
        String apps = IntStream.range(0, size.apps())
                .mapToObj(i -> "  a" + i + ": " + StubApp.settings(""))
                .collect(Collectors.joining());
        String cluster = "cluster: {key: %s, address: 127.0.0.1, door: %d, port: %d, peers: [%s], mdns: off}\n"
                .formatted(neighbours.key(), FreePort.next(), FreePort.next(), peers);
        return "node: {name: n1, capacity: {sessions: " + MAX_SESSIONS + ", memory: 4G, cpu: 64}}\n"
                + (size.neighbours() > 0 ? cluster : "") + "apps:\n" + apps;
    }

    private List<String> program() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ProgramJar.flags("COMMON"));
        command.addAll(ProgramJar.flags("SERVER"));
        command.add(JIT_FLAG);
        command.add("-D" + MeteredMain.PORT + "=" + meter);
        command.addAll(List.of(
                "-cp",
                ProgramJar.classPath() + ":" + Path.of("target", "test-classes").toAbsolutePath(),
                MeteredMain.class.getName()));
        return command;
    }

    Cost costOf(Work work) throws Exception {
        Cost before = totalCost();
        work.run();
        Cost after = totalCost();
        return new Cost(
                after.cpuNanos - before.cpuNanos,
                after.allocatedBytes - before.allocatedBytes,
                after.sentBytes - before.sentBytes);
    }

    private Cost totalCost() throws IOException {
        long[] read = MeteredMain.read(meter);
        return new Cost(read[0], read[1], received.sum() + neighbours.bytes());
    }

    @Override
    public void close() throws Exception {
        try (neighbours) {
            carrel.close();
        }
    }
}
