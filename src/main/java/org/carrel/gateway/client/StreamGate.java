package org.carrel.gateway.client;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.carrel.gateway.context.EventLoopContext;

/// Limits the active streams of one HTTP/2 connection, so that a stream uses no more resources than an HTTP/1.1
/// connection.
///
/// Each active stream after the first needs a permit. Like connections, permits are limited in total and per client
/// address. Only a request without a body can wait for a permit, and the waiting request heads must fit in
/// `MAX_WAITING_BYTES`. A request that cannot wait is refused, and the client may retry.
///
/// To serve a page or to authorize access to a session, a stream also needs one of the gateway's limited threads. At
/// most `MAX_THREADS` streams get a thread at a time, and the others wait. A slow stream counts toward this limit only
/// until the next timer tick.
final class StreamGate {
    private static final int MAX_THREADS = 16;
    private static final int MAX_WAITING_BYTES = 128 * 1024;
    private static final int MAX_WAITING_BYTES_PER_LOOP = 2 * 1024 * 1024;

    /// A stream that has not started yet.
    interface PendingStream {
        /// Called when the stream has a permit. The stream either starts or calls `awaitThread`.
        void enter();

        int headBytes();
    }

    private final EventLoopContext loop;
    private final InetAddress peer;
    private final List<PendingStream> awaitingPermit = new ArrayList<>();
    private final List<PendingStream> awaitingThread = new ArrayList<>();
    /// The number of stream permits that this connection holds. The first active stream needs no permit. Unused
    /// permits are released at the next timer tick.
    private int permits;
    private int activeStreams;
    private int waitingBytes;
    private int threads;
    private int round;
    private boolean waking;

    StreamGate(EventLoopContext loop, InetAddress peer) {
        this.loop = loop;
        this.peer = peer;
    }

    /// Starts or queues a new stream.
    /// @return false if the stream is refused
    boolean arrive(PendingStream stream, boolean hasBody) {
        if (awaitingPermit.isEmpty() && acquirePermit()) {
            stream.enter();
            return true;
        }
        if (hasBody || waitingBytes + stream.headBytes() > MAX_WAITING_BYTES) return false;
        if (loop.waitingHeadBytes > MAX_WAITING_BYTES_PER_LOOP) return false;
        countWaiting(stream.headBytes());
        awaitingPermit.add(stream);
        return true;
    }

    private void countWaiting(int bytes) {
        waitingBytes += bytes;
        loop.waitingHeadBytes += bytes;
    }

    private boolean acquirePermit() {
        if (activeStreams > permits) {
            if (!loop.parts.streamPermits.tryAcquire(peer)) return false;
            permits++;
        }
        activeStreams++;
        return true;
    }

    /// Must be called once for each stream that `arrive` accepted.
    void leave(PendingStream stream) {
        if (awaitingPermit.remove(stream)) countWaiting(-stream.headBytes());
        else {
            awaitingThread.remove(stream);
            activeStreams--;
        }
        wakeSoon();
    }

    boolean hasThread() {
        return threads < MAX_THREADS;
    }

    void awaitThread(PendingStream stream) {
        awaitingThread.add(stream);
    }

    /// @return the value to pass to `releaseThread`
    int acquireThread() {
        threads++;
        return round;
    }

    /// Releases a thread. Do not call this method for a stream that was reset, because its thread is still running.
    void releaseThread(int taken) {
        if (taken == round) threads--;
        wakeSoon();
    }

    void tick() {
        round++;
        threads = 0;
        wake();
        releaseUnusedPermits();
    }

    void releaseUnusedPermits() {
        int free = permits - Math.max(0, activeStreams - 1);
        if (free == 0) return;
        loop.parts.streamPermits.release(peer, free);
        permits -= free;
    }

    /// Wakes the waiting streams in a later task. They cannot run immediately, because the caller is still using
    /// the event loop's shared buffers.
    private void wakeSoon() {
        if (waking || awaitingPermit.isEmpty() && awaitingThread.isEmpty()) return;
        waking = loop.run(this::wake);
    }

    private void wake() {
        waking = false;
        while (!awaitingThread.isEmpty() && hasThread())
            awaitingThread.removeFirst().enter();
        while (!awaitingPermit.isEmpty() && acquirePermit()) {
            PendingStream next = awaitingPermit.removeFirst();
            countWaiting(-next.headBytes());
            next.enter();
        }
    }
}
