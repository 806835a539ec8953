package org.carrel.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/// Downgrades Pekko's warning about a delayed heartbeat to INFO while this process starts. Delays are normal during
/// startup, because Pekko's only thread is busy loading classes and making the first TLS handshakes. After startup, a
/// delay indicates overload and stays a warning.
final class StartupHeartbeatLogFilter extends TurboFilter {
    static final Duration STARTUP = Duration.ofMinutes(2);
    private static final String DELAYED = "Scheduled sending of heartbeat was delayed";

    private final LongSupplier nanos;
    private final long started;

    /// @param nanos a monotonic clock, such as `System.nanoTime`
    StartupHeartbeatLogFilter(LongSupplier nanos) {
        this.nanos = nanos;
        this.started = nanos.getAsLong();
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] values,
            @Nullable Throwable thrown) {
        if (level != Level.WARN || format == null || !format.contains(DELAYED)) return FilterReply.NEUTRAL;
        if (nanos.getAsLong() - started >= STARTUP.toNanos()) return FilterReply.NEUTRAL;
        logger.info("a cluster heartbeat was sent late while this node was starting");
        return FilterReply.DENY;
    }
}
