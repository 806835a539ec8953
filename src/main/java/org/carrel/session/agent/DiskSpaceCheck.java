package org.carrel.session.agent;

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
import org.carrel.domain.machine.NodeName;

/// Checks whether the state directory's disk is writable and has enough space for new sessions. A failed check does not
/// affect running sessions. This class is thread-safe.
final class DiskSpaceCheck implements AlertSource {
    private final NodeName node;
    private final Path directory;
    private final long reserveBytes;
    private volatile Optional<String> lastWriteError = Optional.empty();

    DiskSpaceCheck(NodeName node, Path directory, long reserveBytes) {
        this.node = node;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    void recordFailure(IOException cause) {
        lastWriteError = Optional.of(String.valueOf(cause.getMessage()));
    }

    void recordSuccess() {
        lastWriteError = Optional.empty();
    }

    /// If the disk prevents sessions from starting, returns a message that says why and what to do.
    ///
    /// After a write has failed, each call attempts a test write. As soon as a test write succeeds, the node
    /// accepts sessions again.
    Optional<String> findProblem() {
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < reserveBytes) return Optional.of(diskFullMessage(free));
            if (lastWriteError.isPresent()) {
                tryWriting();
                recordSuccess();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    "could not write to the disk of " + node + ": " + e.getMessage() + "; contact an administrator");
        }
    }

    @Override
    public List<Alert> activeAlerts() {
        return findProblem().stream()
                .map(reason -> new Alert(
                        "disk",
                        reason,
                        "running sessions continue; new sessions can start again as soon as disk space is available"))
                .toList();
    }

    private String diskFullMessage(long free) {
        return "the disk of " + node + " is full: " + (free >> 20) + " MiB is free and at least " + (reserveBytes >> 20)
                + " MiB is required; free up space in " + directory;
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
