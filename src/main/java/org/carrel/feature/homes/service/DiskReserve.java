package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.base.file.FreeSpace;

/// The part of the disk that replicas must leave free for the sessions on this node.
/// @param isLow whether the disk is below the reserve of `FreeSpace`, which applies whatever the percentage is
public record DiskReserve(int freePercent, Usage disk, BooleanSupplier isLow) {
    /// A replica transfer above this size must leave an extra 1% of the disk free. That space stays available for
    /// updating the replicas of small home directories.
    static final long LARGE_TRANSFER_BYTES = 8 << 20;

    public interface Usage {
        double freePercent() throws IOException;
    }

    public DiskReserve(int freePercent, Usage disk) {
        this(freePercent, disk, () -> false);
    }

    /// @param startBytes the free space that a session needs to start
    public static DiskReserve of(Path directory, int freePercent, long startBytes) {
        BooleanSupplier isLow = () -> FreeSpace.of(directory, startBytes).isLow();
        return new DiskReserve(freePercent, of(directory, freePercent).disk(), isLow);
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
            if (isLow.getAsBoolean()) return Optional.of("the node's free disk space is below its reserve");
            return Optional.empty();
        } catch (IOException unknown) {
            return Optional.of("could not determine the node's free disk space");
        }
    }
}
