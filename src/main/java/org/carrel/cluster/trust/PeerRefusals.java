package org.carrel.cluster.trust;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import org.carrel.domain.Excerpts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts rejected peers by cause. Each cause is logged on its 1st, 10th, 100th occurrence and so on, so that repeated
/// attempts cannot flood the log.
public final class PeerRefusals {
    private static final Logger log = LoggerFactory.getLogger(PeerRefusals.class);

    /// The reason for rejecting a certificate.
    public enum Cause {
        NONE("the peer presented no certificate"),
        FOREIGN("the peer's certificate is from a different cluster; if the peer should be"
                + " in this cluster, copy this cluster's key directory to the peer"),
        EXPIRED("the peer's certificate has expired, although nodes normally renew"
                + " certificates automatically; check the peer's clock and log"),
        EARLY("the peer's certificate is not valid yet; check the clocks of both nodes"),
        /// The certificate was signed by this cluster, but is not a valid node certificate.
        SHAPE("the peer's certificate is not a node certificate"),
        ROLE("the peer's certificate does not have the required role"),
        SHUT_OUT("the peer has been revoked; to allow it to rejoin the cluster, run: carrel forget NODE --undo");

        private final String message;

        Cause(String message) {
            this.message = message;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String message() {
            return message;
        }
    }

    private final AtomicLongArray counts = new AtomicLongArray(Cause.values().length);

    PeerRefusals() {}

    public long count(Cause cause) {
        return counts.get(cause.ordinal());
    }

    /// @param subject a description of the peer, such as its certificate subject; it is sanitized before logging
    void add(Cause cause, String subject) {
        long times = counts.incrementAndGet(cause.ordinal());
        if (isPowerOfTen(times))
            log.warn(
                    "peer connection refused cause={} times={} peer=\"{}\" reason=\"{}\"",
                    cause.word(),
                    times,
                    sanitize(subject),
                    cause.message());
    }

    private static boolean isPowerOfTen(long value) {
        long power = 1;
        while (power < value) power *= 10;
        return power == value;
    }

    private static String sanitize(String subject) {
        String cut = Excerpts.of(subject, 80);
        return cut.replaceAll("[^ -~]|\"", "?");
    }
}
