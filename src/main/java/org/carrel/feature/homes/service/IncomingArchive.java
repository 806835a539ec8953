package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;
import org.carrel.feature.homes.service.HomeService.Piece;

/// Reads the archive of a home directory from another node, piece by piece. The end of the stream is reported only
/// after the checksum has been verified.
final class IncomingArchive extends BulkInputStream {
    private static final int TRIES = 3;

    private final HomeService from;
    private final String archiveId;
    private final AtomicLong bytes;
    private final long maxBytes;
    private final MessageDigest digest = Digests.sha256();
    private byte[] piece = new byte[0];
    private int read;
    private long next;
    private boolean isLast;

    /// @param bytes the counter for received bytes
    /// @param maxBytes the disk space that the files may use
    IncomingArchive(HomeService from, String archiveId, AtomicLong bytes, long maxBytes) {
        this.maxBytes = maxBytes;
        this.from = from;
        this.archiveId = archiveId;
        this.bytes = bytes;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        while (read == piece.length) {
            if (isLast) return -1;
            readNextPiece();
        }
        int now = Math.min(length, piece.length - read);
        System.arraycopy(piece, read, into, offset, now);
        read += now;
        return now;
    }

    private void readNextPiece() throws IOException {
        Piece taken = requestPiece();
        next++;
        piece = taken.bytes();
        read = 0;
        digest.update(piece);
        if (bytes.addAndGet(piece.length) > maxBytes)
            throw new IOException("the files do not fit on the disk of the receiving node");
        Optional<String> checksum = taken.sum();
        if (checksum.isEmpty()) return;
        isLast = true;
        if (!HexFormat.of().formatHex(digest.digest()).equals(checksum.get()))
            throw new IOException("the received data does not match what was sent. Nothing was changed; try again");
    }

    /// Checks that the source node has not abandoned the move. Call this method before using the received files.
    /// After a timeout, the source node may have started a session that changes the original files.
    /// @throws IOException if the source node has abandoned the move
    void confirm() throws IOException {
        next--;
        requestPiece();
        next++;
    }

    private Piece requestPiece() throws IOException {
        for (int tries = 1; ; tries++) {
            try {
                return from.piece(archiveId, next);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("this node is shutting down");
            } catch (IOException broken) {
                if (tries == TRIES) throw broken;
            }
        }
    }
}
