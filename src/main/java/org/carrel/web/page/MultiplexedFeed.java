package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;

/// Merges several event feeds, and ends when all of them have ended.
///
/// One virtual thread reads each source feed. The thread waits for the consumer instead of buffering events. Unread
/// events thus stay in the source feed, which can drop them when they become outdated.
final class MultiplexedFeed implements Feed<Event> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final List<Optional<Feed<Event>>> feeds;
    private final BlockingQueue<Event> next = new ArrayBlockingQueue<>(1);
    private int openFeeds;
    private volatile boolean closed;

    /// @param feeds the feeds, with an empty element for each stream that is unavailable
    MultiplexedFeed(List<Optional<Feed<Event>>> feeds) {
        this.feeds = List.copyOf(feeds);
        this.openFeeds = feeds.size();
        for (int i = 0; i < feeds.size(); i++) {
            int index = i;
            Threads.start("joined-events", () -> read(index));
        }
    }

    private void read(int index) throws InterruptedException {
        try {
            if (feeds.get(index).isPresent()) read(index, feeds.get(index).get());
        } finally {
            emit(new Event("shut", Integer.toString(index)));
        }
    }

    private void read(int index, Feed<Event> feed) throws InterruptedException {
        try (feed) {
            while (!closed && !feed.ended()) {
                Optional<Event> event = feed.next(POLL_INTERVAL);
                if (event.isPresent())
                    emit(new Event(event.get().name(), index + " " + event.get().data()));
            }
        }
    }

    private void emit(Event event) throws InterruptedException {
        while (!closed && !next.offer(event, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {}
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        if (ended()) return Optional.empty();
        Optional<Event> event = Optional.ofNullable(next.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
        if (closed) return Optional.empty();
        if (event.filter(it -> it.name().equals("shut")).isPresent()) openFeeds--;
        return event;
    }

    @Override
    public boolean ended() {
        return closed || openFeeds == 0;
    }

    @Override
    public void close() {
        closed = true;
        // Wake the consumer. If the queue is full, the queued event wakes it instead.
        boolean _ = next.offer(new Event("shut", ""));
        feeds.forEach(feed -> feed.ifPresent(Feed::close));
    }
}
