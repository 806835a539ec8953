package org.carrel.base.http;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A feed whose writers never wait for the reader. They either keep only the latest value, or queue values up to a
/// limit.
public final class BufferedFeed<T> implements Feed<T> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Runnable onClose;
    private final Deque<T> waiting = new ArrayDeque<>(1);
    private boolean ended;

    public BufferedFeed(Runnable onClose) {
        this.onClose = onClose;
    }

    /// Publishes a value that replaces any unread values.
    public void replace(T value) {
        write(() -> {
            waiting.clear();
            waiting.add(value);
        });
    }

    /// Queues a value, or drops it if `maxUnread` values are already queued.
    public void append(T value, int maxUnread) {
        write(() -> {
            if (waiting.size() < maxUnread) waiting.add(value);
        });
    }

    /// Queues the last value. The feed ends when that value has been read.
    public void finish(T value) {
        write(() -> {
            waiting.add(value);
            ended = true;
        });
    }

    private void write(Runnable change) {
        lock.lock();
        try {
            if (ended) return;
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Optional<T> next(Duration timeout) throws InterruptedException {
        long left = timeout.toNanos();
        lock.lockInterruptibly();
        try {
            while (waiting.isEmpty() && !ended && left > 0) left = changed.awaitNanos(left);
            return Optional.ofNullable(waiting.poll());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean ended() {
        lock.lock();
        try {
            return ended && waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            ended = true;
            waiting.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        onClose.run();
    }
}
