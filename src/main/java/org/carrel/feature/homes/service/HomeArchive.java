package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.base.file.OutgoingBytes;
import org.carrel.launch.storage.HomeFiles;

/// A home on its way out.
record HomeArchive(Owner user, NodeName to, OutgoingBytes bytes) implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    static HomeArchive pack(Owner user, NodeName to, HomeFiles files) {
        return new HomeArchive(user, to, new OutgoingBytes("home-packer", HomeDesk.PIECE, PATIENCE, packed -> {
            files.pack(user, packed);
            return List.of();
        }));
    }

    /// Nobody has asked for a piece for so long.
    Duration silence() {
        return bytes.silence();
    }

    /// @throws IOException when packing failed, or pieces are asked for out of order
    HomeDesk.Piece piece(long number) throws IOException, InterruptedException {
        OutgoingBytes.Piece piece = bytes.piece(number);
        return new HomeDesk.Piece(piece.bytes(), piece.last() ? Optional.of(piece.sum()) : Optional.empty());
    }

    @Override
    public void close() {
        bytes.close();
    }
}
