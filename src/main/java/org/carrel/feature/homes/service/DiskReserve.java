package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The part of the disk that replicas must leave free for the sessions on this node.
public record DiskReserve(int freePercent, Usage disk) {
    /// A replica transfer above this size must leave an extra 1% of the disk free. That space stays available for
    /// updating the replicas of small home directories.
    static final long LARGE_TRANSFER_BYTES = 8 << 20;

    public interface Usage {
        double freePercent() throws IOException;
    }

    public static DiskReserve of(Path directory, int freePercent) {
        return new DiskReserve(freePercent, () -> {
            // A new node can be offered a replica before it has created the directory.
            FileStore store = Files.getFileStore(Files.exists(directory) ? directory : directory.resolveSibling("."));
            // As in `df` and the load history, the space that is reserved for root is neither used nor free.
            long used = store.getTotalSpace() - store.getUnallocatedSpace();
            long free = store.getUsableSpace();
            return 100.0 * free / (used + free);
        });
    }

    /// If the disk is too full to continue a transfer, returns a message that says so.
    /// @param receivedBytes the size of the transfer so far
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
