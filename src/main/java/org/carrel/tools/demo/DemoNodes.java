package org.carrel.tools.demo;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.Trigger;
import org.carrel.server.host.CarrelInstallation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs every demo node except the first in a separate process, as if each node had its own machine.
///
/// These additional nodes poll the first node's health endpoint. If the first node is stopped or killed, they exit. If
/// a new process takes over as the first node, they keep running.
final class DemoNodes {
    private static final Logger log = LoggerFactory.getLogger(DemoNodes.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(25);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /// An additional node exits after this many consecutive health checks of the first node have failed. The limit
    /// gives a slow machine enough time to restart a first node that was killed.
    private static final int MAX_FAILED_POLLS = 15;

    private final List<DemoNode> nodes;
    private final int firstPort;
    private final List<String> arguments;
    private final String password;
    private final Function<DemoNode, Path> state;
    private final List<SupervisedNode> started = new CopyOnWriteArrayList<>();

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
            List<String> command = new ArrayList<>(CarrelInstallation.command());
            command.addAll(arguments);
            command.addAll(List.of("--password", "-", "--node", Integer.toString(node.number())));
            command.addAll(List.of("--port", Integer.toString(node.port(firstPort))));
            // Take over any node left behind by a killed demo, so that its sessions stop together with this demo.
            command.add("--take-over");
            started.add(SupervisedNode.launch(node, command, password, logFile(state.apply(node))));
        }
    }

    /// Returns the nodes that this process has started.
    List<SupervisedNode> children() {
        return List.copyOf(started);
    }

    /// Returns a human-readable line for each running node.
    List<String> summaryLines() {
        return started.stream()
                .flatMap(other -> other.process().stream()
                        .map(process -> other.node().name() + " at http://localhost:" + portOf(other) + "/, process "
                                + process.pid() + ", log in " + other.logFile()))
                .toList();
    }

    /// Stops the nodes together with their sessions.
    void stop() throws InterruptedException {
        List<Thread> stops = started.stream()
                .map(other -> Threads.start("demo-stop", () -> {
                    other.stopWithSessions(() -> isLive(portOf(other)), START_TIMEOUT, SHUTDOWN_TIMEOUT);
                }))
                .toList();
        for (Thread stop : stops) stop.join();
    }

    private int portOf(SupervisedNode other) {
        return other.node().port(firstPort);
    }

    /// Makes this process exit once the first node has stopped permanently. Only the additional nodes call this
    /// method.
    static void exitWithFirstNode(DemoNode me, int port) {
        int first = port - me.number() + 1;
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

    private static boolean isLive(int port) {
        URI address = URI.create("http://127.0.0.1:" + port + "/health/live");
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
