package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/// Those who haven't proved yet who they are. There is room for so many; whoever comes then takes the place of who has
/// been here longest, so that strangers who say nothing keep nobody out. Any thread.
final class PendingLogins {
    static final int MOST = 1000;

    private final Set<Channel> here = new LinkedHashSet<>();

    void enter(Channel channel) {
        Channel longest = null;
        synchronized (this) {
            if (here.size() >= MOST) {
                longest = here.iterator().next();
                here.remove(longest);
            }
            here.add(channel);
        }
        if (longest != null) longest.close();
        channel.closeFuture().addListener(_ -> leave(channel));
    }

    synchronized void leave(Channel channel) {
        here.remove(channel);
    }

    void close() {
        Set<Channel> all;
        synchronized (this) {
            all = Set.copyOf(here);
        }
        all.forEach(Channel::close);
    }
}
