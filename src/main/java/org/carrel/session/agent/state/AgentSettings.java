package org.carrel.session.agent.state;

import static org.carrel.domain.Require.require;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.config.MachineSize;
import org.carrel.config.NvidiaGpus;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher;
import org.carrel.launch.MemoryControl;
import org.carrel.launch.MemoryRules;

/// The configuration of an agent.
/// @param version the Carrel version that is displayed for the node
/// @param stateDirectory contains `journal/<id>/{record,record.bak,log.1…}` and the files "epoch", "usual-starts",
///     "typical-memory" and "lock".
///     The journal has mode 0700, because sessions must not write their own records. The sessions' current logs
///     and files are not here; the launcher stores them
/// @param runDirectory contains the sockets, as `<id>/s`. The path must be short, because a Unix socket path is limited
///     to 100 bytes
/// @param reservationTimeout how long a session may wait in the queue
/// @param endedRetention how long an ended session and its log are kept
/// @param sampleInterval the interval between measurements of CPU, memory and idle time
/// @param diskReserveBytes no session starts if the state directory's disk has less free space than this
/// @param logBytes the size above which a session's log is rotated (copied and truncated)
/// @param logCopies the number of rotated logs to keep, which may be 0
/// @param isolation a sentence that describes how this node isolates users from each other
/// @param labels this node's labels, which services can require
public record AgentSettings(
        NodeName node,
        String version,
        Path stateDirectory,
        Path runDirectory,
        Capacity capacity,
        Duration reservationTimeout,
        Duration endedRetention,
        Duration sampleInterval,
        long diskReserveBytes,
        long logBytes,
        int logCopies,
        String isolation,
        Map<String, String> labels) {
    private static final int MAX_SOCKET_PATH_LENGTH = 100;

    public AgentSettings {
        stateDirectory = stateDirectory.toAbsolutePath().normalize();
        runDirectory = runDirectory.toAbsolutePath().normalize();
        int longest = runDirectory.toString().length() + SessionId.LENGTH + "//s".length();
        require(
                longest <= MAX_SOCKET_PATH_LENGTH,
                "the path of the socket directory is " + (longest - MAX_SOCKET_PATH_LENGTH) + " characters too long: "
                        + runDirectory);
        require(!sampleInterval.isNegative() && !sampleInterval.isZero(), "the sample interval must be greater than 0");
        require(logBytes >= 1 << 16, "the log size limit must be at least 64 KiB");
        require(logCopies >= 0 && logCopies <= 20, "the number of rotated logs to keep must be between 0 and 20");
    }

    /// Returns settings with the default timeouts, disk reserve and log rotation.
    public static AgentSettings of(
            NodeName node,
            String version,
            Path stateDirectory,
            Path runDirectory,
            Capacity capacity,
            String isolation) {
        return new AgentSettings(
                node,
                version,
                stateDirectory,
                runDirectory,
                capacity,
                Duration.ofMinutes(5),
                Duration.ofMinutes(10),
                Duration.ofSeconds(10),
                64L << 20,
                10L << 20,
                2,
                isolation,
                Map.of());
    }

    /// Lowers the capacity to the cap that the kernel enforces, if any. Sessions beyond the cap would be killed.
    public AgentSettings withinCapOf(List<Launcher> launchers) {
        if (!capacity.overcommits()) return this;
        long cap = MemoryRules.capBytes(
                capacity.total().memoryBytes(), MachineSize.detect().memoryBytes());
        if (capacity.total().memoryBytes() <= cap
                || launchers.stream()
                        .flatMap(it -> it.capability(MemoryControl.class).stream())
                        .noneMatch(MemoryControl::canCap)) return this;
        return new AgentSettings(
                node,
                version,
                stateDirectory,
                runDirectory,
                capacity.withMemory(cap),
                reservationTimeout,
                endedRetention,
                sampleInterval,
                diskReserveBytes,
                logBytes,
                logCopies,
                isolation,
                labels);
    }

    public NodeRules rules() {
        return new NodeRules(
                node,
                capacity,
                reservationTimeout,
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                endedRetention,
                500,
                Duration.ofSeconds(30),
                NvidiaGpus.ofThisMachine().names(capacity.total().gpus()));
    }
}
