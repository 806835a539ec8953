package org.carrel.cluster.membership;

import com.typesafe.config.Config;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import scala.concurrent.duration.FiniteDuration;

/// What this node hears of one other: phi, as the engine computes it, and when it was last heard. Made by
/// the engine, by its name in the configuration. Source: Hayashibara et al., "The phi accrual failure
/// detector", SRDS 2004.
///
/// Before it accuses the other, it doubts itself: silence counts only as far as this process ran
/// meanwhile. Time that was lost (`PauseDetector`) is taken off, so that a node which wakes from a pause accuses
/// nobody.
public final class PhiFailureDetector implements FailureDetector, FailureDetectorWithAddress {
    private static final Logger log = LoggerFactory.getLogger(PhiFailureDetector.class);
    /// Heartbeats are often late while nodes that have just joined are still connecting and starting their sessions.
    private static final long SETTLING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long createdAt = System.nanoTime();
    private final PhiAccrualFailureDetector phi;
    private final PhiFailureDetectors registry;
    private final long patienceNanos;
    private volatile String address = "";
    private volatile long heardAt;
    private volatile long lostBefore;

    /// @param config the section of the failure detector, with the registry's id in it
    public PhiFailureDetector(Config config, EventStream events) {
        // without the event stream: late heartbeats are logged here, where it is known how new the node is
        phi = new PhiAccrualFailureDetector(
                config.getDouble("threshold"),
                config.getInt("max-sample-size"),
                duration(config, "min-std-deviation"),
                duration(config, "acceptable-heartbeat-pause"),
                duration(config, "heartbeat-interval"),
                FailureDetector.defaultClock());
        registry = PhiFailureDetectors.named(config.getString(PhiFailureDetectors.KEY));
        patienceNanos = config.getDuration("acceptable-heartbeat-pause").toNanos();
    }

    private static FiniteDuration duration(Config config, String key) {
        return new FiniteDuration(config.getDuration(key).toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void setAddress(String address) {
        this.address = address;
        phi.setAddress(address);
        registry.put(address, this);
    }

    @Override
    public boolean isAvailable() {
        return phi.isAvailable() || unheardNanos() < patienceNanos;
    }

    @Override
    public boolean isMonitoring() {
        return phi.isMonitoring();
    }

    @Override
    public void heartbeat() {
        long interval = silenceNanos();
        if (interval >= patienceNanos / 3 * 2 && phi.isAvailable())
            log.atLevel(System.nanoTime() - createdAt < SETTLING_NANOS ? Level.INFO : Level.WARN)
                    .log(
                            "heartbeat from a node arrived late address={} interval_ms={}",
                            address,
                            TimeUnit.NANOSECONDS.toMillis(interval));
        lostBefore = registry.lostNanos();
        heardAt = System.nanoTime();
        phi.heartbeat();
    }

    double phi() {
        return phi.phi();
    }

    double threshold() {
        return phi.threshold();
    }

    /// since the last heartbeat; 0 before the first
    long silenceNanos() {
        return isMonitoring() ? System.nanoTime() - heardAt : 0;
    }

    /// The silence, without the time in which this process couldn't have heard anything.
    long unheardNanos() {
        return silenceNanos() - (registry.lostNanos() - lostBefore);
    }
}
