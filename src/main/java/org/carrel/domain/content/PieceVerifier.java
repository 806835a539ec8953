package org.carrel.domain.content;

import java.security.MessageDigest;
import java.util.HexFormat;
import org.carrel.domain.Digest;

/// Checks the pieces of one download against its digest. The first short piece is the last one.
public final class PieceVerifier {
    private final Digest expected;
    private final int pieceBytes;
    private final MessageDigest sha256;
    private long offset;

    /// The state of a download after a piece.
    public enum Progress {
        PARTIAL,
        COMPLETE,
        CORRUPT
    }

    public PieceVerifier(Digest expected, int pieceBytes, MessageDigest sha256) {
        this.expected = expected;
        this.pieceBytes = pieceBytes;
        this.sha256 = sha256;
    }

    /// Returns where the next piece starts.
    public long offset() {
        return offset;
    }

    public Progress add(byte[] piece) {
        sha256.update(piece);
        offset += piece.length;
        if (piece.length >= pieceBytes) return Progress.PARTIAL;
        String received = HexFormat.of().formatHex(sha256.digest());
        return received.equals(expected.value()) ? Progress.COMPLETE : Progress.CORRUPT;
    }
}
