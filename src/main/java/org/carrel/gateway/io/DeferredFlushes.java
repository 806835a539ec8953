package org.carrel.gateway.io;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Collects the channels that one event loop writes to during a batch of I/O events, and flushes them all after the
/// batch.
///
/// The most expensive part of a small write is waking the session process that receives it. If messages are sent back
/// to back, only the first has to wake that process.
public final class DeferredFlushes {
    private final Executor loop;
    private final List<Channel> waiting = new ArrayList<>();

    /// @param loop an executor that runs tasks after it has processed all pending I/O events
    public DeferredFlushes(Executor loop) {
        this.loop = loop;
    }

    /// Schedules a flush. If the channel closes first, its unflushed writes are lost.
    public void add(Channel written) {
        if (waiting.isEmpty()) loop.execute(this::flush);
        waiting.add(written);
    }

    private void flush() {
        // The list can grow here, because a flush can close a connection whose handlers then write to other channels.
        for (int i = 0; i < waiting.size(); i++) waiting.get(i).flush();
        waiting.clear();
    }
}
