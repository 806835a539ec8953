package org.carrel.e2e.faults;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Follows one move of a home on the nodes' disks and in their logs, and holds it in a phase by stopping one of the
/// two Carrel processes with SIGSTOP. Some phases last only milliseconds, so a power cut would otherwise miss them.
final class MoveWatch implements AutoCloseable {
    /// The phases of ADR 160, in their order.
    enum Phase {
        /// The source has closed the home, and has sent nothing.
        CLOSED,
        TRANSFERRING,
        /// The destination has a complete replica, but the source still has the home.
        REPLICATED,
        /// The source has given up the home, but the destination has only its replica.
        COMMITTED,
        /// The home is in place on the destination, but the source has not acknowledged that.
        INSTALLED,
        FINISHED
    }

    private static final Duration POLL_INTERVAL = Duration.ofNanos(500_000);
    private static final Duration PHASE_TIMEOUT = Duration.ofSeconds(20);
    /// The starter and the other node finish their current step after the signal.
    private static final Duration SETTLE_TIME = Duration.ofMillis(200);
    /// A move writes this line into the replica's label.
    private static final String WRITTEN_BY_MOVE = "changes-until " + Instant.EPOCH;

    private final Cluster cluster;
    private final Gateway source;
    private final String user;
    private final Map<Gateway, Long> logOffsets = new HashMap<>();
    /// This shell sends the signals, because starting `kill` would take longer than a phase.
    private final Process shell;

    private Optional<Gateway> destination = Optional.empty();
    private Optional<Gateway> frozen = Optional.empty();
    private String labelAtStart = "";

    /// Create this object before the move can start.
    MoveWatch(Cluster cluster, Gateway source, String user) throws IOException {
        this.cluster = cluster;
        this.source = source;
        this.user = user;
        for (Gateway node : cluster.gateways) logOffsets.put(node, Files.size(logOf(node)));
        shell = new ProcessBuilder("/bin/sh")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /// @param request the start of the session that causes the move
    /// @return the destination, or empty if the request has ended without a move
    Optional<Gateway> awaitStart(Future<?> request) throws IOException, InterruptedException {
        Pattern line = Pattern.compile("sending a home directory to another node user=" + user + " to=n(\\d)");
        while (!request.isDone()) {
            Matcher found = line.matcher(newLogLines(source));
            if (found.find()) {
                destination = Optional.of(cluster.gateways.get(Integer.parseInt(found.group(1)) - 1));
                labelAtStart = replicaLabel();
                break;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return destination;
    }

    /// Stops the node that would end the phase.
    /// @return the phase in which the move has really stopped
    Phase freezeIn(Phase wanted) throws IOException, InterruptedException {
        Gateway node = wanted == Phase.INSTALLED ? source : destination.orElseThrow();
        Instant deadline = Instant.now().plus(PHASE_TIMEOUT);
        while (phase().compareTo(wanted) < 0 && Instant.now().isBefore(deadline)) Thread.sleep(POLL_INTERVAL);
        signal("STOP", node);
        frozen = Optional.of(node);
        Thread.sleep(SETTLE_TIME);
        return phase();
    }

    Phase phase() throws IOException {
        Gateway to = destination.orElseThrow();
        if (Files.notExists(inHomes(source, user))) {
            if (Files.notExists(inHomes(to, user))) return Phase.COMMITTED;
            return newLogLines(to).contains("home moved user=" + user + " ") ? Phase.FINISHED : Phase.INSTALLED;
        }
        String label = replicaLabel();
        if (!label.equals(labelAtStart) && label.contains(WRITTEN_BY_MOVE)) return Phase.REPLICATED;
        return Files.exists(inHomes(to, ".replica." + user + "/incoming")) ? Phase.TRANSFERRING : Phase.CLOSED;
    }

    boolean isFrozen(Gateway node) {
        return frozen.equals(Optional.of(node));
    }

    /// Does nothing if a power cut has killed the process.
    void thaw() throws IOException {
        if (frozen.isPresent() && ProcessHandle.of(frozen.get().node().pid()).isPresent()) signal("CONT", frozen.get());
        frozen = Optional.empty();
    }

    private void signal(String name, Gateway node) throws IOException {
        String command =
                String.join(" ", "kill", "-s", name, Long.toString(node.node().pid()), "\n");
        shell.getOutputStream().write(command.getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().flush();
    }

    private String replicaLabel() throws IOException {
        try {
            return Files.readString(inHomes(destination.orElseThrow(), ".labels/.replica." + user));
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    private Path inHomes(Gateway node, String name) {
        return cluster.diskOf(node).at().resolve("homes").resolve(name);
    }

    private String newLogLines(Gateway node) throws IOException {
        try (InputStream log = Files.newInputStream(logOf(node))) {
            log.skipNBytes(logOffsets.getOrDefault(node, 0L));
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Path logOf(Gateway node) {
        return node.node().output();
    }

    @Override
    public void close() throws IOException {
        thaw();
        shell.getOutputStream().close();
        shell.onExit().join();
    }
}
