package org.carrel.cluster.trust;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How often peers were turned away, by cause. Each cause is logged the first time, the tenth, the hundredth and so on,
/// so that a stranger who knocks for ever can't fill the log.
public final class PeerRefusals {
    private static final Logger log = LoggerFactory.getLogger(PeerRefusals.class);

    /// Why a certificate isn't taken.
    public enum Cause {
        /// it showed no certificate
        NONE("the peer presented no certificate"),
        /// signed by another key
        FOREIGN("the peer's certificate is from a different cluster; if the peer should be"
                + " in this cluster, copy this cluster's key directory to the peer"),
        EXPIRED("the peer's certificate has expired, although nodes normally renew"
                + " certificates automatically; check the peer's clock and log"),
        /// begins in the future
        EARLY("the peer's certificate is not valid yet; check the clocks of both nodes"),
        /// signed by this cluster and still no node's certificate
        SHAPE("the peer's certificate is not a node certificate"),
        ROLE("the peer's certificate does not have the required role"),
        SHUT_OUT("the peer has been revoked; to allow it to rejoin the cluster, run: carrel forget NODE --undo");

        private final String sentence;

        Cause(String sentence) {
            this.sentence = sentence;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String sentence() {
            return sentence;
        }
    }

    private final Map<Cause, AtomicLong> counts = new EnumMap<>(Cause.class);

    PeerRefusals() {
        for (Cause cause : Cause.values()) counts.put(cause, new AtomicLong());
    }

    public long count(Cause cause) {
        AtomicLong count = counts.get(cause);
        return count == null ? 0 : count.get();
    }

    /// @param who what can be said of the peer, such as its subject; made safe for the log
    void add(Cause cause, String who) {
        AtomicLong count = counts.get(cause);
        if (count == null) return;
        long times = count.incrementAndGet();
        if (isPowerOfTen(times))
            log.warn(
                    "peer connection refused cause={} times={} peer=\"{}\" why=\"{}\"",
                    cause.word(),
                    times,
                    shown(who),
                    cause.sentence());
    }

    private static boolean isPowerOfTen(long value) {
        long power = 1;
        while (power < value) power *= 10;
        return power == value;
    }

    private static String shown(String who) {
        String cut = who.length() > 80 ? who.substring(0, 80) + "…" : who;
        return cut.replaceAll("[^ -~]|\"", "?");
    }
}
