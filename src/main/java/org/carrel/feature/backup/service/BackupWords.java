package org.carrel.feature.backup.service;

import java.io.IOException;
import java.util.List;
import org.carrel.cluster.Node;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Wire;

/// The calls about backups, as JSON. What can't be read is told as a refusal: the other side is to say it to somebody.
public final class BackupWords {
    private BackupWords() {}

    public record Content(String version, String settings, String state, boolean sharedHomes, List<String> parts) {
        public Content {
            Wire.must(version, "version");
            Wire.must(settings, "settings");
            Wire.must(state, "state");
            Wire.must(parts, "parts");
        }

        public static Content of(BackupDesk.Content content) {
            return new Content(
                    content.version(), content.settings(), content.state(), content.sharedHomes(), content.parts());
        }

        BackupDesk.Content content() {
            if (parts.size() > BackupDesk.PARTS_MOST)
                throw new IllegalArgumentException("the backup has too many parts");
            // they become names in an archive
            for (String part : parts)
                if (!part.matches("[a-z0-9_.@-]{1,80}(/[a-z0-9_.@-]{1,80})?"))
                    throw new IllegalArgumentException("a backup part has an invalid name");
            return new BackupDesk.Content(version, settings, state, sharedHomes, parts);
        }
    }

    public record Open(String part) {
        public Open {
            Wire.must(part, "part");
        }
    }

    public record Opened(String name) {
        public Opened {
            Wire.must(name, "name");
        }

        public static Opened of(NodeServer server, Open asked) throws InterruptedException {
            try {
                return new Opened(server.api(BackupDesk.class).open(asked.part()));
            } catch (IOException refused) {
                throw new IllegalArgumentException(refused.getMessage(), refused);
            }
        }
    }

    public record AskPiece(String name, long number) {
        public AskPiece {
            Wire.must(name, "name");
        }
    }

    /// @param bytes base64
    public record Piece(byte[] bytes, boolean last, String sum, List<String> missing) {
        public Piece {
            Wire.must(bytes, "bytes");
            Wire.must(sum, "sum");
            Wire.must(missing, "missing");
        }

        public static Piece of(NodeServer server, AskPiece asked) throws InterruptedException {
            try {
                BackupDesk.Piece piece = server.api(BackupDesk.class).piece(asked.name(), asked.number());
                return new Piece(piece.bytes(), piece.last(), piece.sum(), piece.missing());
            } catch (IOException failed) {
                throw new IllegalArgumentException(failed.getMessage(), failed);
            }
        }

        BackupDesk.Piece piece() {
            if (bytes.length > BackupDesk.PIECE)
                throw new IllegalArgumentException("a backup chunk exceeds the size limit");
            return new BackupDesk.Piece(bytes, last, sum, missing);
        }
    }
}
