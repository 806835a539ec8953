package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The part of the disk that replicas must leave free for the sessions on this node.
public record DiskReserve(int freePercent, Usage disk) {
    /// Beyond this size, a transfer must leave one more percent free. A large home therefore never uses up the space
    /// that the updates of the small homes need.
    static final long LARGE_TRANSFER_BYTES = 8 << 20;

    public interface Usage {
        double freePercent() throws IOException;
    }

    public static DiskReserve of(Path directory, int freePercent) {
        return new DiskReserve(freePercent, () -> {
            FileStore store = Files.getFileStore(directory);
            return 100.0 * store.getUsableSpace() / store.getTotalSpace();
        });
    }

    /// Returns the reason why a transfer that has received this many bytes must stop, if any.
    Optional<String> problem(long receivedBytes) {
        try {
            double free = disk.freePercent();
            if (free < freePercent)
                return Optional.of("less than " + freePercent + "% of the node's disk space is free");
            if (receivedBytes > LARGE_TRANSFER_BYTES && free < freePercent + 1)
                return Optional.of(
                        "the files do not fit, because " + freePercent + "% of the node's disk space must stay free");
            return Optional.empty();
        } catch (IOException unknown) {
            return Optional.of("could not determine the node's free disk space");
        }
    }
}
