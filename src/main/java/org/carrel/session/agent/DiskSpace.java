package org.carrel.session.agent;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.base.Troubles;

/// Whether the disk of the state directory takes new sessions. Running ones don't ask it. Any thread.
final class DiskSpace implements Troubles {
    private final NodeName node;
    private final Path directory;
    private final long reserveBytes;
    private volatile Optional<String> trouble = Optional.empty();

    DiskSpace(NodeName node, Path directory, long reserveBytes) {
        this.node = node;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
    }

    void failed(IOException cause) {
        trouble = Optional.of(String.valueOf(cause.getMessage()));
    }

    void works() {
        trouble = Optional.empty();
    }

    /// @return why no new session can be started, with the next step; empty when one can. After a failed write it tries
    /// one itself, so that it recovers alone.
    Optional<String> obstacle() {
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < reserveBytes) return Optional.of(full(free));
            if (trouble.isPresent()) {
                tryWriting();
                works();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    "could not write to the disk of " + node + ": " + e.getMessage() + "; contact an administrator");
        }
    }

    @Override
    public List<Trouble> present() {
        return obstacle().stream()
                .map(why -> new Trouble(
                        "disk",
                        why,
                        "running sessions continue; new sessions can start again as soon as disk space is available"))
                .toList();
    }

    private String full(long free) {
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
