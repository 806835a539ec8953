package org.carrel.feature.fronts.service;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.model.BalancerState;
import org.carrel.peer.transport.SessionConnector;
import org.jspecify.annotations.Nullable;

/// Asks full service replicas to notify this TCP front when they have free capacity. Each replica has at most one
/// pending subscription. Methods may be called from any thread, and all work runs on one event loop.
final class CapacityNotifications {
    private static final class Subscription {
        private boolean ended;
        private @Nullable Future<?> notification;

        /// @return false if the subscription had already ended
        boolean end() {
            if (ended) return false;
            ended = true;
            Future<?> awaited = notification;
            if (awaited != null) awaited.cancel(false);
            return true;
        }
    }

    private final EventLoop loop;
    private final SessionConnector connector;
    private final AccessCache accessCache;
    private final Consumer<SessionId> onCapacityFree;
    private final Map<SessionId, Subscription> subscriptions = new HashMap<>();

    /// @param connector the session connector of the event loop
    /// @param onCapacityFree called with a replica that may have free capacity
    CapacityNotifications(
            EventLoop loop, SessionConnector connector, AccessCache accessCache, Consumer<SessionId> onCapacityFree) {
        this.loop = loop;
        this.connector = connector;
        this.accessCache = accessCache;
        this.onCapacityFree = onCapacityFree;
    }

    void subscribe(SessionId replica, Duration waited) {
        loop.execute(() -> {
            Subscription subscription = new Subscription();
            Subscription before = subscriptions.put(replica, subscription);
            if (before != null) before.end();
            loop.schedule(
                    () -> complete(replica, subscription),
                    BalancerState.RESUBSCRIBE_INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
            accessCache.lookUp(
                    replica,
                    permit -> loop.execute(() -> {
                        if (subscription.ended) return;
                        if (permit.isEmpty()) {
                            // Access was denied. Notify anyway, so that the next connection attempt discovers the
                            // problem.
                            complete(replica, subscription);
                            return;
                        }
                        Future<?> notification =
                                connector.whenCapacityFree(permit.get().open(), waited);
                        subscription.notification = notification;
                        notification.addListener(_ -> complete(replica, subscription));
                    }));
        });
    }

    private void complete(SessionId replica, Subscription subscription) {
        if (!subscription.end()) return;
        subscriptions.remove(replica, subscription);
        onCapacityFree.accept(replica);
    }

    void unsubscribe(SessionId replica) {
        loop.execute(() -> {
            Subscription subscription = subscriptions.remove(replica);
            if (subscription != null) subscription.end();
        });
    }
}
