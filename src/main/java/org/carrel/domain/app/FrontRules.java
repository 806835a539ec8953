package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.AddressRange;

/// The settings of a TCP front. A TCP front listens on every gateway and forwards each connection to one replica of a
/// service.
/// @param port the port, from 1 to 65535
/// @param allow the networks that may connect without authentication, such as `10.0.0.0/8`. Loopback is always allowed
/// @param connections the maximum number of concurrent connections to one replica, from 1 to 10,000
/// @param perClient the maximum number of active and queued connections from one address to one gateway, from 1 to
///     10,000
/// @param waiting the maximum number of queued clients at one gateway, from 0 to 10,000
/// @param queueTimeout the maximum time that a client waits in the queue
/// @param idle how long a connection may stay open without a request, or empty for no limit
/// @param maxLife the maximum lifetime of a connection, or empty for no limit
/// @param stall how long a client may go without reading any of its pending data
/// @param grace how long a replica may keep computing after its client disconnects, or empty for no limit
/// @param encrypted the TLS port for clients outside `allow`. These clients must present a credential
/// @param idleWhenFull the idle time after which a connection is closed to make room for a queued client
public record FrontRules(
        int port,
        List<AddressRange> allow,
        int connections,
        int perClient,
        int waiting,
        Duration queueTimeout,
        Optional<Duration> idle,
        Optional<Duration> maxLife,
        Duration stall,
        Optional<Duration> grace,
        Optional<Encrypted> encrypted,
        Optional<Duration> idleWhenFull) {

    /// A TLS port that accepts connections from any address.
    /// @param port the port, from 1 to 65535
    /// @param clients the absolute path of a PEM file with the CAs of client certificates, or empty to trust no
    ///     client certificate
    public record Encrypted(int port, Optional<String> clients) {
        public Encrypted {
            require(port >= 1 && port <= 65_535, "the port must be between 1 and 65535, not " + port);
        }
    }

    public static final int DEFAULT_PORT = 6311;
    public static final int DEFAULT_CONNECTIONS = 100;
    public static final int DEFAULT_PER_CLIENT = 1000;
    public static final int DEFAULT_WAITING = 500;
    public static final int MAX_CONNECTIONS = 10_000;
    public static final Duration DEFAULT_QUEUE_TIMEOUT = Duration.ofSeconds(30);
    public static final Optional<Duration> DEFAULT_IDLE = Optional.of(Duration.ofHours(1));
    public static final Optional<Duration> DEFAULT_MAX_LIFE = Optional.of(Duration.ofHours(24));
    public static final Duration DEFAULT_STALL = Duration.ofMinutes(1);
    public static final Duration MIN_GRACE = Duration.ofSeconds(1);
    public static final Duration MAX_GRACE = Duration.ofHours(24);
    public static final Optional<Duration> DEFAULT_GRACE = Optional.of(Duration.ofSeconds(10));

    public FrontRules {
        require(port >= 1 && port <= 65_535, "the port must be between 1 and 65535, not " + port);
        require(
                connections >= 1 && connections <= MAX_CONNECTIONS,
                "`connections` must be between 1 and " + MAX_CONNECTIONS);
        require(
                perClient >= 1 && perClient <= MAX_CONNECTIONS,
                "`per-client` must be between 1 and " + MAX_CONNECTIONS);
        require(waiting >= 0 && waiting <= MAX_CONNECTIONS, "`waiting` must be between 0 and " + MAX_CONNECTIONS);
        require(stall.isPositive(), "the stall timeout must be greater than 0");
        require(
                grace.isEmpty()
                        || grace.get().compareTo(MIN_GRACE) >= 0 && grace.get().compareTo(MAX_GRACE) <= 0,
                "the grace period must be between 1 s and 24 h, or `unlimited`");
        allow = List.copyOf(allow);
    }

    /// Returns the default rules for the port. They allow connections only from the gateway's own machine.
    public static FrontRules at(int port) {
        return new FrontRules(
                port,
                List.of(),
                DEFAULT_CONNECTIONS,
                DEFAULT_WAITING,
                DEFAULT_QUEUE_TIMEOUT,
                DEFAULT_IDLE,
                DEFAULT_MAX_LIFE);
    }

    /// Creates rules with the default per-client limits.
    public FrontRules(
            int port,
            List<AddressRange> allow,
            int connections,
            int waiting,
            Duration queueTimeout,
            Optional<Duration> idle,
            Optional<Duration> maxLife) {
        this(
                port,
                allow,
                connections,
                DEFAULT_PER_CLIENT,
                waiting,
                queueTimeout,
                idle,
                maxLife,
                DEFAULT_STALL,
                DEFAULT_GRACE,
                Optional.empty(),
                Optional.empty());
    }

    public FrontRules withClientLimits(int maxPerClient, Duration stallTimeout) {
        return with(maxPerClient, stallTimeout, grace, encrypted, idleWhenFull);
    }

    public FrontRules withGrace(Optional<Duration> gracePeriod) {
        return with(perClient, stall, gracePeriod, encrypted, idleWhenFull);
    }

    public FrontRules withIdleWhenFull(Duration timeout) {
        return with(perClient, stall, grace, encrypted, Optional.of(timeout));
    }

    public FrontRules with(Encrypted other) {
        return with(perClient, stall, grace, Optional.of(other), idleWhenFull);
    }

    private FrontRules with(
            int perClient,
            Duration stall,
            Optional<Duration> grace,
            Optional<Encrypted> encrypted,
            Optional<Duration> idleWhenFull) {
        return new FrontRules(
                port,
                allow,
                connections,
                perClient,
                waiting,
                queueTimeout,
                idle,
                maxLife,
                stall,
                grace,
                encrypted,
                idleWhenFull);
    }
}
