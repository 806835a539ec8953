package org.carrel.base.file;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Digests;

/// Provides a byte stream in chunks for another machine to fetch. A background thread writes a few chunks ahead of the
/// receiver. The latest chunk can be fetched again, because a response may be lost.
public final class OutgoingTransfer implements AutoCloseable {
    private static final int READ_AHEAD_CHUNKS = 2;
    /// If no data is ready after this time, an empty chunk is returned to show that the transfer is still active.
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /// One chunk of the transfer.
    /// @param bytes the data, up to the chunk size; empty if the disk has returned nothing for several seconds
    /// @param last whether this is the final chunk
    /// @param sum the hexadecimal SHA-256 of the whole stream in the final chunk, otherwise empty
    /// @param missing in the final chunk, a message for each item that could not be read
    public record Chunk(byte[] bytes, boolean last, String sum, List<String> missing) {}

    /// Produces the bytes to transfer.
    public interface Source {
        /// @return a message for each item that could not be read
        List<String> write(OutputStream to) throws IOException, InterruptedException;
    }

    private final int chunkBytes;
    private final Duration timeout;
    private final BlockingQueue<Chunk> ready = new ArrayBlockingQueue<>(READ_AHEAD_CHUNKS);
    private final Thread writer;
    private volatile Optional<String> failure = Optional.empty();
    private volatile long lastRequestNanos = System.nanoTime();
    private int consecutiveEmptyChunks;
    private long number = -1;
    private Chunk last = new Chunk(new byte[0], false, "", List.of());

    /// @param chunkBytes the maximum size of a chunk
    /// @param timeout how long the disk may return no data before the transfer fails
    public OutgoingTransfer(String name, int chunkBytes, Duration timeout, Source source) {
        this.chunkBytes = chunkBytes;
        this.timeout = timeout;
        writer = Thread.ofVirtual().name(name).start(() -> write(source));
    }

    private void write(Source source) {
        try (ChunkingStream chunks = new ChunkingStream()) {
            chunks.end(source.write(chunks));
        } catch (IOException | RuntimeException failed) {
            failure = Optional.of(String.valueOf(failed.getMessage()));
        } catch (InterruptedException canceled) {
            failure = Optional.of("the transfer was canceled");
        }
    }

    /// Returns the time since a chunk was last requested.
    public Duration idleTime() {
        return Duration.ofNanos(System.nanoTime() - lastRequestNanos);
    }

    /// Returns whether the final chunk has been fetched.
    public synchronized boolean isFinished() {
        return last.last();
    }

    /// @throws IOException if the source cannot be read to its end, or chunks are requested out of order
    public synchronized Chunk chunk(long wanted) throws IOException, InterruptedException {
        lastRequestNanos = System.nanoTime();
        if (wanted == number) return last;
        if (wanted != number + 1 || last.last())
            throw new IOException("file transfer failed: chunk " + wanted + " was requested out of order");
        Chunk next = next();
        number = wanted;
        last = next;
        return next;
    }

    private Chunk next() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + HEARTBEAT_INTERVAL.toNanos();
        while (true) {
            boolean hasEnded = failure.isPresent();
            Chunk next = ready.poll(100, TimeUnit.MILLISECONDS);
            if (next != null) {
                consecutiveEmptyChunks = 0;
                return next;
            }
            if (hasEnded) throw new IOException(failure.orElseThrow());
            if (System.nanoTime() < deadline) continue;
            if (HEARTBEAT_INTERVAL.multipliedBy(++consecutiveEmptyChunks).compareTo(timeout) >= 0)
                throw new IOException("the disk is not responding");
            return new Chunk(new byte[0], false, "", List.of());
        }
    }

    @Override
    public void close() {
        writer.interrupt();
    }

    private final class ChunkingStream extends OutputStream {
        private final MessageDigest sum = Digests.sha256();
        private final byte[] buffer = new byte[chunkBytes];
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
                if (filled == buffer.length) emit(false, "", List.of());
            }
        }

        void end(List<String> missing) throws IOException {
            emit(true, HexFormat.of().formatHex(sum.digest()), missing);
        }

        private void emit(boolean isLast, String checksum, List<String> missing) throws IOException {
            try {
                ready.put(new Chunk(Arrays.copyOf(buffer, filled), isLast, checksum, missing));
            } catch (InterruptedException canceled) {
                Thread.currentThread().interrupt();
                throw new IOException("the transfer was canceled", canceled);
            }
            filled = 0;
        }
    }
}
