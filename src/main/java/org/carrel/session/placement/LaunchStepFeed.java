package org.carrel.session.placement;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.base.http.Feed;
import org.carrel.session.ServiceLauncher.Step;
import org.carrel.session.ServiceLauncher.StepType;

/// The progress steps of one service launch. If the reader is slow or gone, output lines are dropped while 10,000 steps
/// are queued.
final class LaunchStepFeed implements Feed<Step> {
    private static final int MAX_QUEUED_STEPS = 10_000;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<Step> waiting = new ArrayDeque<>();
    private boolean last;
    private boolean closed;

    void add(Step step) {
        lock.lock();
        try {
            if (closed || last) return;
            if (waiting.size() >= MAX_QUEUED_STEPS && step.what() == StepType.OUTPUT) return;
            waiting.addLast(step);
            last = step.what().isLast();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Optional<Step> next(Duration timeout) throws InterruptedException {
        long left = timeout.toNanos();
        lock.lockInterruptibly();
        try {
            while (waiting.isEmpty() && !closed && !last && left > 0) left = changed.awaitNanos(left);
            return Optional.ofNullable(waiting.pollFirst());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean ended() {
        lock.lock();
        try {
            return closed || last && waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            waiting.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
