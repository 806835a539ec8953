package org.carrel.peer.transport;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// The peer server's counters, which are used for limits and metrics.
public final class PeerServerCounters {
    /// The reason for rejecting a connection or stream.
    public enum RejectionReason {
        /// There are too many connections, in total or from this peer.
        CROWDED,
        /// There are too many concurrent handshakes.
        HANDSHAKES,
        /// The handshake timed out, or the client lacked TLS, an acceptable certificate or a supported
        /// protocol.
        HANDSHAKE,
        /// A join request exceeded a limit, was malformed or had no valid token.
        JOIN,
        /// The peer's certificate lacks the role that the request requires.
        ROLE,
        /// The stream header was invalid or did not arrive in time.
        PREFACE,
        /// There are too many open streams.
        STREAMS,
        /// The agent refused access, because the user has no such session or the session is not ready.
        ADMISSION,
        /// The workload could not be reached.
        WORKLOAD;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final AtomicLongArray rejections = new AtomicLongArray(RejectionReason.values().length);
    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger handshakes = new AtomicInteger();
    final AtomicInteger streams = new AtomicInteger();
    final LongAdder opened = new LongAdder();

    PeerServerCounters() {}

    void countRejection(RejectionReason reason) {
        rejections.incrementAndGet(reason.ordinal());
    }

    public long rejections(RejectionReason reason) {
        return rejections.get(reason.ordinal());
    }

    /// Returns the number of open connections from other nodes.
    public int connections() {
        return connections.get();
    }

    /// Returns the number of open session streams and API calls.
    public int streams() {
        return streams.get();
    }

    /// Returns the total number of session streams opened since startup.
    public long opened() {
        return opened.sum();
    }
}
