package org.carrel.gateway.http2;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/// Streams whose response is complete while the client is still uploading. RFC 9113, section 8.1, allows the server to
/// reset them at once, but curl 7.88 then drops the response. So the upload is discarded for a short time first.
final class UnreadUploads {
    /// Browsers show the response only when the upload has ended, so a small upload is allowed to finish.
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
