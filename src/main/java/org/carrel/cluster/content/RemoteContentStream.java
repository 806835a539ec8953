package org.carrel.cluster.content;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.domain.content.PieceVerifier;

/// Reads a file from another node, piece by piece. The stream reaches its end only if the bytes match the digest.
final class RemoteContentStream extends BulkInputStream {
    private final ContentSource source;
    private final ContentArea area;
    private final Digest digest;
    private final PieceVerifier verifier;
    private ByteArrayInputStream piece = new ByteArrayInputStream(new byte[0]);
    private PieceVerifier.Progress progress = PieceVerifier.Progress.PARTIAL;

    RemoteContentStream(ContentSource source, ContentArea area, Digest digest) {
        this.source = source;
        this.area = area;
        this.digest = digest;
        verifier = new PieceVerifier(digest, ArchiveStore.MAX_PIECE_BYTES, Digests.sha256());
    }

    /// @return false if the node lacks the file
    boolean loadPiece() throws IOException, InterruptedException {
        Optional<byte[]> next = source.piece(area, digest, verifier.offset());
        if (next.isEmpty()) return false;
        progress = verifier.add(next.get());
        if (isCorrupt()) throw new IOException("the file does not match its digest");
        piece = new ByteArrayInputStream(next.get());
        return true;
    }

    boolean isCorrupt() {
        return progress == PieceVerifier.Progress.CORRUPT;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            if (piece.available() == 0 && progress != PieceVerifier.Progress.COMPLETE && !loadPiece())
                throw new IOException("the file no longer exists on the other node");
            return piece.read(into, offset, length);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
