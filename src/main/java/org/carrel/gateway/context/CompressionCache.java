package org.carrel.gateway.context;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.GZIPOutputStream;
import org.carrel.base.Digests;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.files.MemoryCache;

/// Compresses each distinct body once, and limits the memory for compression. All event loops share one instance.
///
/// The key is a digest that the gateway computes from the whole body. URLs and validators play no part, because a
/// session can choose them freely (ADR 101).
public final class CompressionCache {
    private static final long MAX_SESSION_BYTES = 16 << 20;
    /// The approximate size of an entry without its content. Counting it also limits the number of entries.
    private static final int ENTRY_BYTES = 256;

    private final long maxReservedBytes;
    private final Map<SessionId, Long> reservations = new HashMap<>();
    private final MemoryCache<String, Body> entries;
    /// Limits compression to one core. Event loops never take this lock.
    private final Lock compressor = new ReentrantLock(true);
    private long reservedBytes;

    /// A compressed body, which must be closed after use.
    public static final class Body extends MemoryCache.Entry {
        public final String digest;
        public final byte[] gzip;

        private Body(String digest, byte[] gzip) {
            super((long) gzip.length + ENTRY_BYTES);
            this.digest = digest;
            this.gzip = gzip;
        }
    }

    CompressionCache(long heapBytes) {
        this.maxReservedBytes = heapBytes / 8;
        this.entries = new MemoryCache<>(heapBytes);
    }

    /// Reserves memory for a body that is about to be read. The caller must `release` a successful reservation.
    public synchronized boolean reserve(SessionId session, long bytes) {
        long ofSession = reservations.getOrDefault(session, 0L) + bytes;
        if (ofSession > MAX_SESSION_BYTES || reservedBytes + bytes > maxReservedBytes) return false;
        reservations.put(session, ofSession);
        reservedBytes += bytes;
        return true;
    }

    public synchronized void release(SessionId session, long bytes) {
        reservations.computeIfPresent(session, (_, held) -> held == bytes ? null : held - bytes);
        reservedBytes -= bytes;
    }

    /// Opens the body's entry, or returns empty if the cache has no room. This method blocks.
    /// @param isGzip whether the app has already compressed the body
    public Optional<Body> compress(byte[] body, boolean isGzip) {
        MessageDigest sha = Digests.sha256();
        // The same bytes are a different file if they are declared to be compressed.
        sha.update((byte) (isGzip ? 1 : 0));
        String digest = Base64.getUrlEncoder().withoutPadding().encodeToString(sha.digest(body));
        Optional<Body> known = open(digest);
        if (known.isPresent()) return known;
        compressor.lock();
        try {
            return open(digest).or(() -> entries.add(digest, new Body(digest, isGzip ? body : gzip(body))));
        } finally {
            compressor.unlock();
        }
    }

    public Optional<Body> open(String digest) {
        return entries.open(digest);
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(body.length / 3);
        try (GZIPOutputStream out = new GZIPOutputStream(bytes, 16 * 1024)) {
            out.write(body);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }
}
