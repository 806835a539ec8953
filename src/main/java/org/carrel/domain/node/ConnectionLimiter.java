package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Limits the total number of connections from all TCP fronts to one replica of a service. The limiter runs on the
/// replica's node and is mutable.
///
/// If the replica is full, a front can subscribe. When capacity becomes free, the front with the longest-waiting client
/// is notified. If the capacity is still free after `NOTIFY_NEXT_DELAY`, the next front is notified.
///
/// A notification reserves nothing, so nothing has to be released. The first front to connect gets the capacity. A
/// front that is too late subscribes again and keeps its client's waiting time.
/// @param <W> the type of the subscribers
public final class ConnectionLimiter<W> {
    /// How long a TCP front has to connect after it is notified of free capacity. Then the next front is notified.
    /// A front on the local network responds within a millisecond.
    public static final Duration NOTIFY_NEXT_DELAY = Duration.ofMillis(20);

    private int maxConnections;
    private int connections;
    /// Maps each subscriber to the time at which its client started waiting.
    private final Map<W, Instant> subscribers = new LinkedHashMap<>();

    /// Counts a new connection if the limit allows it.
    /// @param maxConnections the maximum number of concurrent connections, which replaces the previous limit
    /// @return whether the connection was admitted
    public boolean tryAcquire(int maxConnections) {
        this.maxConnections = maxConnections;
        if (connections >= maxConnections) return false;
        connections++;
        return true;
    }

    public void release() {
        if (connections == 0)
            throw new IllegalStateException("internal error: tried to release a connection, but no connection is open");
        connections--;
    }

    public void subscribe(W subscriber, Instant since, int maxConnections) {
        this.maxConnections = maxConnections;
        subscribers.put(subscriber, since);
    }

    public void unsubscribe(W subscriber) {
        subscribers.remove(subscriber);
    }

    /// If there is free capacity, removes and returns the next subscriber to notify. Call this method:
    /// * after a connection closes
    /// * after each `subscribe`
    /// * `NOTIFY_NEXT_DELAY` after each notification
    public Optional<W> pollSubscriber() {
        if (connections >= maxConnections) return Optional.empty();
        Optional<W> first = subscribers.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
        first.ifPresent(subscribers::remove);
        return first;
    }

    public int connections() {
        return connections;
    }

    /// Returns whether the limiter has no connections and no subscribers, and can therefore be discarded.
    public boolean isIdle() {
        return connections == 0 && subscribers.isEmpty();
    }
}
