package org.carrel.session.agent.state;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;

/// Checks whether the state directory's disk is writable and has enough space for new sessions. A failed check does not
/// affect running sessions. This class is thread-safe.
public final class DiskSpaceCheck implements AlertSource {
    private static final AlertType FULL = AlertType.error(
            "disk.full",
            "the disk of {node} is full: {free} MiB is free and at least {required}"
                    + " MiB is required; free up space on the disk that contains {directory}",
            "running sessions continue; new sessions can start again as soon as disk space is available");
    private static final AlertType UNWRITABLE = AlertType.error(
            "disk.unwritable",
            "could not write to the disk of {node}: {cause}; contact an administrator",
            "running sessions continue; new sessions can start again as soon as disk space is available");

    private final NodeName node;
    private final Path directory;
    private final long reserveBytes;
    private volatile Optional<String> lastWriteError = Optional.empty();

    public DiskSpaceCheck(NodeName node, Path directory, long reserveBytes) {
        this.node = node;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    public void recordFailure(IOException cause) {
        lastWriteError = Optional.of(String.valueOf(cause.getMessage()));
    }

    public void recordSuccess() {
        lastWriteError = Optional.empty();
    }

    /// If the disk prevents sessions from starting, returns a message that says why and what to do.
    ///
    /// After a write has failed, each call attempts a test write. As soon as a test write succeeds, the node
    /// accepts sessions again.
    public Optional<Message> findProblem() {
        return check().map(Alert::message);
    }

    private Optional<Alert> check() {
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < reserveBytes)
                return Optional.of(FULL.with(
                        "node", node, "free", free >> 20, "required", reserveBytes >> 20, "directory", directory));
            if (lastWriteError.isPresent()) {
                tryWriting();
                recordSuccess();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(UNWRITABLE.with("node", node, "cause", e.getMessage()));
        }
    }

    @Override
    public List<Alert> activeAlerts() {
        return check().stream().toList();
    }

    private void tryWriting() throws IOException {
        Path trial = directory.resolve("trial");
        try (FileChannel out = FileChannel.open(
                trial, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            out.write(ByteBuffer.allocate(1 << 14));
            out.force(true);
        } finally {
            Files.deleteIfExists(trial);
        }
    }
}
