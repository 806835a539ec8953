package org.carrel.gateway.http2;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/// Tracks the HTTP/2 streams whose response is complete while the client is still uploading.
///
/// RFC 9113, section 8.1, allows the server to reset such a stream at once, but curl 7.88 then drops the response. The
/// server therefore delays the reset briefly, and discards the data that arrives in the meantime.
final class UnreadUploads {
    /// The number of additional bytes that a client may upload after the response is complete. This lets a small
    /// upload finish. Browsers show the response only after the upload has ended.
    private static final int MAX_DISCARDED_BYTES = 8 * 1024 * 1024;

    private static final long RESET_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final FrameWriter out;
    private final int maxStreams;
    private final IntConsumer reset;
    private final Map<Integer, Long> deadlines = new HashMap<>();
    private long now;

    UnreadUploads(FrameWriter out, int maxStreams, IntConsumer reset) {
        this.out = out;
        this.maxStreams = maxStreams;
        this.reset = reset;
    }

    void add(int stream) {
        if (deadlines.size() >= maxStreams) {
            reset.accept(stream);
            return;
        }
        deadlines.put(stream, now + RESET_DELAY_NANOS);
        out.windowUpdate(stream, MAX_DISCARDED_BYTES);
    }

    /// Stops tracking a stream that the client has ended or reset.
    void remove(int stream) {
        deadlines.remove(stream);
    }

    void timePassed(long nanos) {
        now += nanos;
        for (var entries = deadlines.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Integer, Long> entry = entries.next();
            if (entry.getValue() > now) continue;
            reset.accept(entry.getKey());
            entries.remove();
        }
    }
}
