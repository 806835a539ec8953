package org.carrel.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/// Downgrades Pekko's warnings about delayed heartbeats to INFO while this process starts. Delays are normal during
/// startup, because Pekko's only thread is busy loading classes and making the first TLS handshakes. After startup, a
/// delay indicates overload and stays a warning. `ReachabilityLog` always warns about a node that is really down.
final class StartupHeartbeatLogFilter extends TurboFilter {
    static final Duration STARTUP = Duration.ofMinutes(2);
    private static final List<String> SIGNS_OF_DELAY = List.of(
            "Scheduled sending of heartbeat was delayed",
            "Connect timeout of",
            // Pekko reports this if it handles the connect timeout just after connecting (`TcpConnection.scala`).
            "The connection actor has terminated",
            "Marking node as UNREACHABLE");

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
        if (level != Level.WARN || format == null || SIGNS_OF_DELAY.stream().noneMatch(format::contains))
            return FilterReply.NEUTRAL;
        if (nanos.getAsLong() - started >= STARTUP.toNanos()) return FilterReply.NEUTRAL;
        logger.info("a cluster heartbeat was late while this node was starting cause=\"{}\"", format);
        return FilterReply.DENY;
    }
}
