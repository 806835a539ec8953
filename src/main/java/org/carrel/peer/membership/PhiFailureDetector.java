package org.carrel.peer.membership;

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

/// Monitors one other node, using Pekko's phi value and the time of the last heartbeat. Pekko instantiates this class
/// by its name in the configuration. Source: Hayashibara et al., "The phi accrual failure detector", SRDS 2004.
///
/// Pauses of this process (see `PauseDetector`) are subtracted from the time since the last heartbeat. This prevents a
/// node that resumes after a pause from reporting other nodes as unreachable.
public final class PhiFailureDetector implements FailureDetector, FailureDetectorWithAddress {
    private static final Logger log = LoggerFactory.getLogger(PhiFailureDetector.class);
    /// For this long after a node joins, its late heartbeats are logged at INFO instead of WARN level. Heartbeats
    /// are often late while a new node is connecting and starting its sessions.
    private static final long SETTLING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long createdAt = System.nanoTime();
    private final PhiAccrualFailureDetector phi;
    private final PhiFailureDetectors registry;
    private final long acceptablePauseNanos;
    private volatile String address = "";
    private volatile long lastHeartbeatAt;
    private volatile long pausedNanosAtHeartbeat;

    /// @param config the failure detector's configuration section, which includes the ID of the registry
    public PhiFailureDetector(Config config, EventStream events) {
        // The event stream is not passed on. This class logs late heartbeats itself, because the log level depends on
        // how recently the node joined.
        phi = new PhiAccrualFailureDetector(
                config.getDouble("threshold"),
                config.getInt("max-sample-size"),
                duration(config, "min-std-deviation"),
                duration(config, "acceptable-heartbeat-pause"),
                duration(config, "heartbeat-interval"),
                FailureDetector.defaultClock());
        registry = PhiFailureDetectors.byId(config.getString(PhiFailureDetectors.KEY));
        acceptablePauseNanos = config.getDuration("acceptable-heartbeat-pause").toNanos();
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
        return phi.isAvailable() || unresponsiveNanos() < acceptablePauseNanos;
    }

    @Override
    public boolean isMonitoring() {
        return phi.isMonitoring();
    }

    @Override
    public void heartbeat() {
        long interval = nanosSinceHeartbeat();
        if (interval >= acceptablePauseNanos / 3 * 2 && phi.isAvailable())
            log.atLevel(System.nanoTime() - createdAt < SETTLING_NANOS ? Level.INFO : Level.WARN)
                    .log(
                            "heartbeat from a node arrived late address={} interval_ms={}",
                            address,
                            TimeUnit.NANOSECONDS.toMillis(interval));
        pausedNanosAtHeartbeat = registry.pausedNanos();
        lastHeartbeatAt = System.nanoTime();
        phi.heartbeat();
    }

    double phi() {
        return phi.phi();
    }

    double threshold() {
        return phi.threshold();
    }

    /// Returns the time since the last heartbeat, or 0 if none has arrived yet.
    long nanosSinceHeartbeat() {
        return isMonitoring() ? System.nanoTime() - lastHeartbeatAt : 0;
    }

    /// Returns the time since the last heartbeat, excluding the time for which this process was paused.
    long unresponsiveNanos() {
        return nanosSinceHeartbeat() - (registry.pausedNanos() - pausedNanosAtHeartbeat);
    }
}
