package org.carrel.tools.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.child.ChildProgram;
import org.carrel.server.host.CarrelInstallation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs every demo node except the first in a separate process, as if each node had its own machine.
///
/// These additional nodes poll the first node's health endpoint. If the first node is stopped or killed, they exit. If
/// a new process takes over as the first node, they keep running.
final class DemoNodes {
    private static final Logger log = LoggerFactory.getLogger(DemoNodes.class);
    /// The additional nodes are started with setsid, so that Ctrl-C reaches only the first node.
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(25);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /// An additional node exits after this many consecutive health checks of the first node have failed. The limit
    /// gives a slow machine enough time to restart a first node that was killed.
    private static final int MAX_FAILED_POLLS = 15;
    /// A process that was ended by a signal exits with this status plus the signal's number.
    private static final int SIGNALED = 128;

    /// The process of a demo node other than the first.
    /// @param logFile the node's log file. Dropping root privileges changes the default directories, so the path is
    ///     resolved beforehand
    private record NodeProcess(DemoNode node, Process process, Path logFile) {}

    private final List<DemoNode> nodes;
    private final int firstPort;
    private final List<String> arguments;
    private final String password;
    private final Function<DemoNode, Path> state;
    private final List<NodeProcess> started = new ArrayList<>();

    /// @param arguments the command-line arguments shared by all nodes
    /// @param state returns a node's state directory, which also contains the node's log file
    DemoNodes(
            List<DemoNode> nodes,
            int firstPort,
            List<String> arguments,
            String password,
            Function<DemoNode, Path> state) {
        this.nodes = List.copyOf(nodes);
        this.firstPort = firstPort;
        this.arguments = List.copyOf(arguments);
        this.password = password;
        this.state = state;
    }

    /// Starts the nodes with this process's original privileges. Each node drops root privileges itself.
    void start() throws IOException {
        for (DemoNode node : nodes) {
            List<String> command = new ArrayList<>();
            if (Files.isExecutable(SETSID)) command.add(SETSID.toString());
            command.addAll(CarrelInstallation.command());
            command.addAll(arguments);
            command.addAll(List.of("--password", "-", "--node", Integer.toString(node.number())));
            command.addAll(List.of("--port", Integer.toString(node.port(firstPort))));
            // Take over any node left behind by a killed demo, so that its sessions stop together with this demo.
            command.add("--take-over");
            Path logFile = logFile(state.apply(node));
            Files.createDirectories(logFile.getParent());
            Process process = ChildProgram.of(command)
                    .input(password + "\n")
                    .mergeErrors()
                    .output(Redirect.appendTo(logFile.toFile()))
                    .start();
            NodeProcess other = new NodeProcess(node, process, logFile);
            started.add(other);
            process.onExit().thenRun(() -> reportFailure(other));
        }
    }

    /// Reports a node that exited with an error. A node that was stopped, killed or replaced is not reported.
    private static void reportFailure(NodeProcess other) {
        int status = other.process().exitValue();
        if (status == 0 || status > SIGNALED) return;
        System.out.println("carrel: node " + other.node().name() + " exited with status " + status + "; its log is in "
                + other.logFile());
        try (Stream<String> lines = Files.lines(other.logFile())) {
            lines.reduce((_, later) -> later).ifPresent(last -> System.out.println("  " + last));
        } catch (IOException | UncheckedIOException unreadable) {
            log.warn("could not read the log of a demo node file={} cause={}", other.logFile(), unreadable.toString());
        }
    }

    /// Returns a human-readable line for each node.
    List<String> summaryLines() {
        return started.stream()
                .map(other -> other.node().name() + " at http://localhost:"
                        + other.node().port(firstPort) + "/, process "
                        + other.process().pid() + ", log in " + other.logFile())
                .toList();
    }

    /// Asks the nodes to stop together with their sessions, and waits up to `SHUTDOWN_TIMEOUT`.
    void stop() throws InterruptedException {
        started.forEach(other -> other.process().destroy());
        long deadline = System.nanoTime() + SHUTDOWN_TIMEOUT.toNanos();
        for (NodeProcess other : started)
            if (!other.process().waitFor(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS))
                System.out.println("carrel: node " + other.node().name() + " has not stopped yet; its process ID is "
                        + other.process().pid());
    }

    /// Makes this process exit once the first node has stopped permanently. Only the additional nodes call this
    /// method.
    static void exitWithFirstNode(DemoNode me, int port) {
        URI first = URI.create("http://127.0.0.1:" + (port - me.number() + 1) + "/health/live");
        AtomicInteger failures = new AtomicInteger();
        Trigger pause = Trigger.pause(POLL_INTERVAL);
        Loop.of("first-node", POLL_INTERVAL, () -> {
                    if (isLive(first)) failures.set(0);
                    else if (failures.incrementAndGet() >= MAX_FAILED_POLLS) {
                        log.info("stopping this node because the demo's first node is no longer running");
                        System.exit(0);
                    }
                    return pause;
                })
                .startAfter(pause);
    }

    private static boolean isLive(URI address) {
        try {
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
            connection.setConnectTimeout((int) POLL_INTERVAL.toMillis());
            connection.setReadTimeout((int) POLL_INTERVAL.toMillis());
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException unreachable) {
            return false;
        }
    }

    static Path logFile(Path state) {
        return state.resolve("output");
    }
}
