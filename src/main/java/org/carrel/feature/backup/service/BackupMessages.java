package org.carrel.feature.backup.service;

import java.io.IOException;
import java.util.List;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.rpc.NodeServer;

/// The JSON messages for reading another node's backup data. A read failure is returned as a refusal, so that the
/// caller can show its message to the user.
@RequiredFields
public final class BackupMessages {
    private BackupMessages() {}

    public record Content(String version, String settings, String state, boolean sharedHomes, List<String> parts) {
        public static Content of(BackupService.Content content) {
            return new Content(
                    content.version(), content.settings(), content.state(), content.sharedHomes(), content.parts());
        }

        BackupService.Content content() {
            if (parts.size() > BackupService.MAX_PARTS)
                throw new IllegalArgumentException("the backup has too many parts");
            // Validate the names, because they become file names in the backup archive.
            for (String part : parts)
                if (!part.matches("[a-z0-9_.@-]{1,80}(/[a-z0-9_.@-]{1,80})?"))
                    throw new IllegalArgumentException("a backup part has an invalid name");
            return new BackupService.Content(version, settings, state, sharedHomes, parts);
        }
    }

    public record Open(String part) {}

    public record Opened(String name) {
        public static Opened of(NodeServer server, Open request) throws InterruptedException {
            try {
                return new Opened(server.api(BackupService.class).open(request.part()));
            } catch (IOException refused) {
                throw new IllegalArgumentException(refused.getMessage(), refused);
            }
        }
    }

    public record PieceRequest(String name, long number) {}

    /// @param bytes the data, which is base64-encoded in JSON
    public record Piece(byte[] bytes, boolean last, String sum, List<String> missing) {
        public static Piece of(NodeServer server, PieceRequest request) throws InterruptedException {
            try {
                BackupService.Piece piece = server.api(BackupService.class).piece(request.name(), request.number());
                return new Piece(piece.bytes(), piece.last(), piece.sum(), piece.missing());
            } catch (IOException failed) {
                throw new IllegalArgumentException(failed.getMessage(), failed);
            }
        }

        BackupService.Piece piece() {
            if (bytes.length > BackupService.MAX_PIECE_BYTES)
                throw new IllegalArgumentException("a backup chunk exceeds the size limit");
            return new BackupService.Piece(bytes, last, sum, missing);
        }
    }
}
