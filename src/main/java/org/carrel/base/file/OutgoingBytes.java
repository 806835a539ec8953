package org.carrel.base.file;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// Bytes on their way to another machine: written by one thread, a few pieces ahead of whoever fetches them. The last
/// piece can be fetched again, since an answer may be lost.
public final class OutgoingBytes implements AutoCloseable {
    private static final int AHEAD = 2;
    /// Then an empty piece is given, so that who asks knows that somebody is at work.
    private static final Duration WAIT = Duration.ofSeconds(5);

    /// @param bytes   at most as many as each piece may have; none when the disk has given nothing for some seconds
    /// @param last    there are more pieces where this is false
    /// @param sum     with the last piece SHA-256 of the whole in hex, else empty
    /// @param missing with the last piece what could not be read, a sentence each
    public record Piece(byte[] bytes, boolean last, String sum, List<String> missing) {}

    /// Where they come from.
    public interface Source {
        /// @return what could not be read, a sentence each
        List<String> write(OutputStream to) throws IOException, InterruptedException;
    }

    private final int pieceBytes;
    private final Duration patience;
    private final BlockingQueue<Piece> ready = new ArrayBlockingQueue<>(AHEAD);
    private final Thread writer;
    private volatile Optional<String> broken = Optional.empty();
    private volatile long askedNanos = System.nanoTime();
    /// pieces one behind the other
    private int empty;
    private long number = -1;
    private Piece last = new Piece(new byte[0], false, "", List.of());

    /// @param pieceBytes most of each piece
    /// @param patience   after which a disk that gives nothing is given up
    public OutgoingBytes(String name, int pieceBytes, Duration patience, Source source) {
        this.pieceBytes = pieceBytes;
        this.patience = patience;
        writer = Thread.ofVirtual().name(name).start(() -> write(source));
    }

    private void write(Source source) {
        try (Pieces pieces = new Pieces()) {
            pieces.end(source.write(pieces));
        } catch (IOException | RuntimeException failed) {
            broken = Optional.of(String.valueOf(failed.getMessage()));
        } catch (InterruptedException givenUp) {
            broken = Optional.of("the transfer was canceled");
        }
    }

    /// Nobody has asked for a piece for so long.
    public Duration silence() {
        return Duration.ofNanos(System.nanoTime() - askedNanos);
    }

    /// Its last piece was given out.
    public synchronized boolean isOver() {
        return last.last();
    }

    /// @throws IOException when it can't be read to its end, or pieces are asked for out of order
    public synchronized Piece piece(long wanted) throws IOException, InterruptedException {
        askedNanos = System.nanoTime();
        if (wanted == number) return last;
        if (wanted != number + 1 || last.last())
            throw new IOException("file transfer failed: chunk " + wanted + " was requested out of order");
        Piece next = next();
        number = wanted;
        last = next;
        return next;
    }

    private Piece next() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + WAIT.toNanos();
        while (true) {
            boolean hasEnded = broken.isPresent();
            Piece next = ready.poll(100, TimeUnit.MILLISECONDS);
            if (next != null) {
                empty = 0;
                return next;
            }
            if (hasEnded) throw new IOException(broken.orElseThrow());
            if (System.nanoTime() < deadline) continue;
            if (WAIT.multipliedBy(++empty).compareTo(patience) >= 0)
                throw new IOException("the disk is not responding");
            return new Piece(new byte[0], false, "", List.of());
        }
    }

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() {
        writer.interrupt();
    }

    private final class Pieces extends OutputStream {
        private final MessageDigest sum = sha256();
        private final byte[] buffer = new byte[pieceBytes];
        private int filled;

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            sum.update(bytes, offset, length);
            int done = 0;
            while (done < length) {
                int now = Math.min(length - done, buffer.length - filled);
                System.arraycopy(bytes, offset + done, buffer, filled, now);
                filled += now;
                done += now;
                if (filled == buffer.length) give(false, "", List.of());
            }
        }

        void end(List<String> missing) throws IOException {
            give(true, HexFormat.of().formatHex(sum.digest()), missing);
        }

        private void give(boolean over, String whole, List<String> missing) throws IOException {
            try {
                ready.put(new Piece(Arrays.copyOf(buffer, filled), over, whole, missing));
            } catch (InterruptedException givenUp) {
                Thread.currentThread().interrupt();
                throw new IOException("the transfer was canceled", givenUp);
            }
            filled = 0;
        }
    }
}
