package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;

/// Several feeds as one, which ends with the last of them. Each is read by a virtual thread, and no further than its
/// reader has come: so one that skips what is out of date still can.
final class MultiplexedFeed implements Feed<Event> {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final List<Optional<Feed<Event>>> feeds;
    private final BlockingQueue<Event> next = new ArrayBlockingQueue<>(1);
    private int left;
    private volatile boolean closed;

    /// @param feeds empty where there is none to be had
    MultiplexedFeed(List<Optional<Feed<Event>>> feeds) {
        this.feeds = List.copyOf(feeds);
        this.left = feeds.size();
        for (int i = 0; i < feeds.size(); i++) {
            int place = i;
            Thread.ofVirtual().name("joined-events").start(() -> read(place));
        }
    }

    private void read(int place) {
        try {
            try {
                if (feeds.get(place).isPresent()) read(place, feeds.get(place).get());
            } finally {
                tell(new Event("shut", Integer.toString(place)));
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void read(int place, Feed<Event> feed) throws InterruptedException {
        try (feed) {
            while (!closed && !feed.ended()) {
                Optional<Event> event = feed.next(LOOK_EVERY);
                if (event.isPresent())
                    tell(new Event(event.get().name(), place + " " + event.get().data()));
            }
        }
    }

    private void tell(Event event) throws InterruptedException {
        while (!closed && !next.offer(event, LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {}
    }

    @Override
    public Optional<Event> next(Duration patience) throws InterruptedException {
        if (ended()) return Optional.empty();
        Optional<Event> event = Optional.ofNullable(next.poll(patience.toNanos(), TimeUnit.NANOSECONDS));
        if (closed) return Optional.empty();
        if (event.filter(it -> it.name().equals("shut")).isPresent()) left--;
        return event;
    }

    @Override
    public boolean ended() {
        return closed || left == 0;
    }

    @Override
    public void close() {
        closed = true;
        // wakes the reader; when there is no room for it, something else does
        boolean _ = next.offer(new Event("shut", ""));
        feeds.forEach(feed -> feed.ifPresent(Feed::close));
    }
}
