package org.carrel.cluster.transport;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Since when which doors have nobody behind them. Each door is asked all the time, if only for news, so it is known
/// within a second. Any thread.
final class Outages {
    /// A door that nobody has asked for so long is no node's any more.
    private static final Duration OF_INTEREST = Duration.ofMinutes(1);

    private final Duration start;
    /// what is left of a start after the first answer
    private final Duration settling;
    private final LongSupplier nanos;
    private final Map<SocketAddress, Outage> outages = new ConcurrentHashMap<>();

    /// @param asked when somebody last found nobody there; or, once it is over, when the first answer came
    private record Outage(long since, long asked, boolean over) {}

    /// @param start how long a Carrel may take to start; who asks later is told at once
    /// @param nanos as `System.nanoTime`
    Outages(Duration start, LongSupplier nanos) {
        this.start = start;
        this.settling = start.dividedBy(3);
        this.nanos = nanos;
    }

    void unavailable(SocketAddress door) {
        long now = nanos.getAsLong();
        outages.values().removeIf(outage -> now - outage.asked > OF_INTEREST.toNanos());
        outages.merge(
                door,
                new Outage(now, now, false),
                (before, fresh) -> before.over ? fresh : new Outage(before.since, now, false));
    }

    void answered(SocketAddress door) {
        outages.computeIfPresent(door, (_, it) -> it.over ? it : new Outage(it.since, nanos.getAsLong(), true));
    }

    /// Whether somebody may be back there soon, or has only just come. A Carrel's first answer isn't the end of its
    /// start: other calls take longer, and who failed before it asks again only after a pause.
    boolean isShort(SocketAddress door) {
        Outage outage = outages.get(door);
        if (outage == null) return false;
        long now = nanos.getAsLong();
        return outage.over ? now - outage.asked < settling.toNanos() : now - outage.since < start.toNanos();
    }

    int size() {
        return outages.size();
    }
}
