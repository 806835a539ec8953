package org.carrel.feature.backup.service;

import java.io.IOException;
import java.util.List;
import org.carrel.base.json.RequiredFields;

/// Provides one node's data for a backup, either locally or over a peer connection. Every method may block.
///
/// The data consists of parts, such as the ledger or one home directory. The caller lists the parts with `content`,
/// opens each part with `open`, and reads it with `piece`.
public interface BackupService {
    /// The maximum size of a piece.
    int MAX_PIECE_BYTES = 1 << 20;

    /// The maximum number of backup parts that are accepted from another node. A node always lists all of its
    /// parts, so that a longer list makes the backup fail visibly.
    int MAX_PARTS = 200_000;

    Content content() throws IOException, InterruptedException;

    /// Starts reading the current state of a part. Reading is canceled if no piece is requested for several
    /// minutes.
    /// @param part one of the parts that `content` lists
    /// @return the handle with which pieces are requested
    /// @throws IOException if the call fails or too many parts are open
    String open(String part) throws IOException, InterruptedException;

    /// Returns one piece of an open backup part. Only the next piece or the most recent piece can be requested. If
    /// the disk delivers nothing for several seconds, the piece is empty, and the caller must keep reading.
    /// @param number the piece's sequence number, starting at 0
    Piece piece(String handle, long number) throws IOException, InterruptedException;

    /// @param version the node's Carrel version
    /// @param settings the absolute path of the node's settings file, whether or not the file exists
    /// @param state the absolute path of the node's state directory
    /// @param sharedHomes whether homes are on a shared file system, so that only one node needs to provide them
    /// @param parts the names of the parts, which consist of letters, digits and `/ . _ @ -`
    @RequiredFields
    record Content(String version, String settings, String state, boolean sharedHomes, List<String> parts) {
        public Content {
            parts = List.copyOf(parts);
        }
    }

    /// One piece of a backup part. Only the last piece has `sum` and `missing`.
    /// @param bytes at most `MAX_PIECE_BYTES` bytes
    /// @param last whether this is the last piece
    /// @param sum the SHA-256 checksum of the whole part, in hex
    /// @param missing one message for each item that could not be read
    @RequiredFields
    record Piece(byte[] bytes, boolean last, String sum, List<String> missing) {
        public Piece {
            missing = List.copyOf(missing);
        }
    }
}
