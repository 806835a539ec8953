package org.carrel.gateway.pages;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.base.BulkInputStream;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.base.json.Json;

/// The request body for a page handler. An event loop adds the bytes, and a virtual thread reads them. Reading from the
/// client pauses when about 64 KiB are buffered.
final class PageBody extends BulkInputStream {
    /// A JSON body never fills the buffer, so [#awaitBuffered] sees its end.
    private static final int MAX_BUFFERED_BYTES = Json.MAX_REQUEST_BYTES + 1;

    private final long contentLength;
    private final long timeoutNanos;
    private final Runnable onDrained;
    private final AccessRecheck access;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<byte[]> parts = new ArrayDeque<>();
    private int buffered;
    private int offset;
    private long limit;
    private long bytesRead;
    private boolean ended;
    private boolean broken;

    /// @param contentLength the Content-Length, if the client sent one
    /// @param onDrained called when a full buffer has space again
    PageBody(long contentLength, long timeoutNanos, AccessRecheck access, Runnable onDrained) {
        this.access = access;
        this.contentLength = contentLength;
        this.timeoutNanos = timeoutNanos;
        this.onDrained = onDrained;
    }

    /// Sets the maximum body size. Must be called before the body is read.
    void limit(long maxBytes) throws BodyTooLargeException {
        if (contentLength > maxBytes) throw new BodyTooLargeException(maxBytes);
        change(() -> limit = maxBytes);
    }

    boolean hasCapacity() {
        lock.lock();
        try {
            return buffered < MAX_BUFFERED_BYTES;
        } finally {
            lock.unlock();
        }
    }

    void put(ByteBuf part) {
        byte[] bytes = new byte[part.readableBytes()];
        part.readBytes(bytes);
        change(() -> {
            parts.add(bytes);
            buffered += bytes.length;
        });
    }

    void end() {
        change(() -> ended = true);
    }

    /// Signals that the client has disconnected.
    void fail() {
        change(() -> broken = true);
    }

    boolean hasFailed() {
        lock.lock();
        try {
            return broken;
        } finally {
            lock.unlock();
        }
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// @throws BodyTooLargeException if the body exceeds the limit
    /// @throws IOException if the client disconnects or times out
    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        if (length == 0) return 0;
        int count = take(into, at, length);
        if (count < 0) access.require();
        else access.requireIfDue();
        return count;
    }

    /// Waits until the body has ended or fills the buffer.
    void awaitBuffered() throws IOException {
        lock.lock();
        try {
            while (!ended && hasCapacity()) awaitMoreThan(parts.size());
        } finally {
            lock.unlock();
        }
        access.require();
    }

    private int take(byte[] into, int at, int length) throws IOException {
        boolean roomAgain;
        int copied;
        lock.lock();
        try {
            awaitMoreThan(0);
            if (parts.isEmpty()) return -1;
            boolean wasFull = buffered >= MAX_BUFFERED_BYTES;
            copied = copy(into, at, length);
            roomAgain = wasFull && buffered < MAX_BUFFERED_BYTES;
        } finally {
            lock.unlock();
        }
        if (roomAgain) onDrained.run();
        return copied;
    }

    private void awaitMoreThan(int partCount) throws IOException {
        long left = timeoutNanos;
        while (parts.size() == partCount && !ended) {
            if (broken) throw new IncompleteBodyException("the client disconnected while sending the request body");
            if (left <= 0)
                throw new IncompleteBodyException("timed out waiting for the client to send the request body");
            try {
                left = changed.awaitNanos(left);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while reading the request body", stopped);
            }
        }
    }

    private int copy(byte[] into, int at, int length) throws BodyTooLargeException {
        byte[] first = parts.getFirst();
        int copied = Math.min(length, first.length - offset);
        bytesRead += copied;
        if (bytesRead > limit) throw new BodyTooLargeException(limit);
        System.arraycopy(first, offset, into, at, copied);
        offset += copied;
        buffered -= copied;
        if (offset == first.length) {
            parts.removeFirst();
            offset = 0;
        }
        return copied;
    }

    /// Signals that the client did not finish sending the body. The client receives status 408 if it is still
    /// connected.
    static final class IncompleteBodyException extends IOException {
        IncompleteBodyException(String message) {
            super(message);
        }
    }
}
