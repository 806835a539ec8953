package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.HomeFiles;

/// The archive of a home directory that is being sent to another node.
record HomeArchive(Owner user, NodeName to, OutgoingTransfer bytes) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    static HomeArchive pack(Owner user, NodeName to, HomeFiles files) {
        return new HomeArchive(
                user, to, new OutgoingTransfer("home-packer", HomeService.MAX_PIECE_BYTES, TIMEOUT, packed -> {
                    files.pack(user, packed);
                    return List.of();
                }));
    }

    /// Returns the time since the receiver last requested a piece.
    Duration idleTime() {
        return bytes.idleTime();
    }

    /// @throws IOException if packing failed, or if pieces are requested out of order
    HomeService.Piece piece(long number) throws IOException, InterruptedException {
        OutgoingTransfer.Chunk piece = bytes.chunk(number);
        return new HomeService.Piece(piece.bytes(), piece.last() ? Optional.of(piece.sum()) : Optional.empty());
    }

    @Override
    public void close() {
        bytes.close();
    }
}
