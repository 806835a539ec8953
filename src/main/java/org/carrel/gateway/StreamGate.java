package org.carrel.gateway;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/// Lets the streams of one connection begin, so that it takes no more than the connections it stands for would have.
///
/// - Each stream under way beside the first needs a place. Those are counted as connections are, in all and by
///   address. Without one it waits, as long as it has no body and the heads that wait stay below `WAITING_BYTES`; else
///   it is refused, and its client may ask again.
/// - Pages and admissions need a thread, of which the gateway has only so many. `THREADS` streams get one at a time;
///   the others wait. One that is slow counts until the next tick only.
final class StreamGate {
    private static final int THREADS = 16;
    private static final int WAITING_BYTES = 128 * 1024;
    private static final int WAITING_BYTES_OF_A_LOOP = 2 * 1024 * 1024;

    /// A stream that hasn't begun.
    interface Entrant {
        /// It has a place. It may call `awaitThread` instead of beginning.
        void enter();

        int headBytes();
    }

    private final Loop loop;
    private final InetAddress peer;
    private final List<Entrant> placeless = new ArrayList<>();
    private final List<Entrant> threadless = new ArrayList<>();
    /// taken beside the connection's own; those that are free again are given back at the next tick
    private int places;
    private int underWay;
    private int waitingBytes;
    private int threads;
    private int round;
    private boolean waking;

    StreamGate(Loop loop, InetAddress peer) {
        this.loop = loop;
        this.peer = peer;
    }

    /// @return false when it is refused
    boolean arrive(Entrant stream, boolean hasBody) {
        if (placeless.isEmpty() && takePlace()) {
            stream.enter();
            return true;
        }
        if (hasBody || waitingBytes + stream.headBytes() > WAITING_BYTES) return false;
        if (loop.waitingHeadBytes > WAITING_BYTES_OF_A_LOOP) return false;
        countWaiting(stream.headBytes());
        placeless.add(stream);
        return true;
    }

    private void countWaiting(int bytes) {
        waitingBytes += bytes;
        loop.waitingHeadBytes += bytes;
    }

    private boolean takePlace() {
        if (underWay > places) {
            if (!loop.parts.streamPlaces.enter(peer)) return false;
            places++;
        }
        underWay++;
        return true;
    }

    /// To be called once for each stream that arrived and wasn't refused.
    void leave(Entrant stream) {
        if (placeless.remove(stream)) countWaiting(-stream.headBytes());
        else {
            threadless.remove(stream);
            underWay--;
        }
        wakeSoon();
    }

    boolean hasThread() {
        return threads < THREADS;
    }

    void awaitThread(Entrant stream) {
        threadless.add(stream);
    }

    /// @return what `giveThread` wants
    int takeThread() {
        threads++;
        return round;
    }

    /// Not for a stream that was reset: its thread runs on.
    void giveThread(int taken) {
        if (taken == round) threads--;
        wakeSoon();
    }

    void tick() {
        round++;
        threads = 0;
        wake();
        giveBackPlaces();
    }

    void giveBackPlaces() {
        int free = places - Math.max(0, underWay - 1);
        if (free == 0) return;
        loop.parts.streamPlaces.leave(peer, free);
        places -= free;
    }

    /// Not at once: whoever makes room is in the middle of using the loop's buffers.
    private void wakeSoon() {
        if (waking || placeless.isEmpty() && threadless.isEmpty()) return;
        waking = loop.run(this::wake);
    }

    private void wake() {
        waking = false;
        while (!threadless.isEmpty() && hasThread()) threadless.removeFirst().enter();
        while (!placeless.isEmpty() && takePlace()) {
            Entrant next = placeless.removeFirst();
            countWaiting(-next.headBytes());
            next.enter();
        }
    }
}
