package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/// Limits the number of unauthenticated connections. At the limit, a new connection evicts the oldest one, so that idle
/// connections cannot lock out other clients. This class is thread-safe.
final class PendingLogins {
    static final int MAX_PENDING = 1000;

    private final Set<Channel> pending = new LinkedHashSet<>();

    void add(Channel channel) {
        Channel oldest = null;
        synchronized (this) {
            if (pending.size() >= MAX_PENDING) {
                oldest = pending.iterator().next();
                pending.remove(oldest);
            }
            pending.add(channel);
        }
        if (oldest != null) oldest.close();
        channel.closeFuture().addListener(_ -> remove(channel));
    }

    synchronized void remove(Channel channel) {
        pending.remove(channel);
    }

    void close() {
        Set<Channel> all;
        synchronized (this) {
            all = Set.copyOf(pending);
        }
        all.forEach(Channel::close);
    }
}
