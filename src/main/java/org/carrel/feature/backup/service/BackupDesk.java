package org.carrel.feature.backup.service;

import java.io.IOException;
import java.util.List;

/// One node's part in a backup: this one's own, or another's through its door. All of it may block.
///
/// Whoever collects asks what there `is`, `open`s one part after the other, and takes it piece by piece.
public interface BackupDesk {
    /// Most bytes of a piece.
    int PIECE = 1 << 20;

    /// Most parts of one node: a home for each user, and a few more.
    int PARTS_MOST = 25_000;

    Content content() throws IOException, InterruptedException;

    /// Reads a part as it is now. Given up when nobody asks for a piece in some minutes.
    /// @param part one of those of `content`
    /// @return what it is asked for by
    /// @throws IOException also when too many are open
    String open(String part) throws IOException, InterruptedException;

    /// The next piece, or the last one again. Empty, with more to come, when the disk has given nothing for seconds.
    /// @param number from 0
    Piece piece(String opened, long number) throws IOException, InterruptedException;

    /// @param version     of the program there
    /// @param settings    absolute path of its settings file, whether it exists or not
    /// @param state       absolute path of its state directory
    /// @param sharedHomes users' homes are the same on every machine, so one node's are enough
    /// @param parts       names: letters, digits and `/ . _ @ -`
    record Content(String version, String settings, String state, boolean sharedHomes, List<String> parts) {
        public Content {
            parts = List.copyOf(parts);
        }
    }

    /// @param bytes at most `PIECE`
    /// @param last  there are more pieces where this is false
    /// @param sum   with the last piece SHA-256 of the whole in hex, else empty
    /// @param missing with the last piece what could not be read, a sentence each
    record Piece(byte[] bytes, boolean last, String sum, List<String> missing) {
        public Piece {
            missing = List.copyOf(missing);
        }
    }
}
